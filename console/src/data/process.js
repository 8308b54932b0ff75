// Runs programs on the host through Cockpit, always from an argument vector.

const TIMEOUT_MS = 900_000; // a plan may have to read a whole ISO image
const RETRY_MS = 2000;

/** The options of a channel that runs a program. @param {string[]} argv @param {boolean} admin */
export function program(argv, admin) {
    return { payload: "stream", spawn: argv, directory: "/", err: "message", ...(admin && { superuser: "require" }) };
}

/** @param {string[]} args @param {boolean} admin */
export const twinsite = (args, admin) => program(["twinsite", "--output", "json", ...args], admin);

/** Why a channel closed. @param {ChannelEnd} end */
export function causeOf(end) {
    if (end.message?.trim()) return end.message.trim().slice(-2000);
    if (end.problem) return cockpit.message(end.problem);
    if (end["exit-signal"]) return `The command was killed by signal ${end["exit-signal"]}.`;
    return end["exit-status"] ? `The command exited with status ${end["exit-status"]}.` : "The connection was closed.";
}

/**
 * @param {object} options
 * @param {AbortSignal} [signal]
 * @returns {Promise<{output: string, end: ChannelEnd}>}
 */
export function run(options, signal) {
    return new Promise(resolve => {
        const channel = cockpit.channel(options);
        const timer = setTimeout(() => channel.close("timeout"), TIMEOUT_MS);
        const cancel = () => channel.close("cancelled");
        let output = "";
        signal?.addEventListener("abort", cancel);
        channel.addEventListener("message", (_, data) => { output += data; });
        channel.addEventListener("close", (_, end) => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", cancel);
            resolve({ output, end });
        });
    });
}

/** @param {string} text */
export function parseJson(text) {
    try {
        return JSON.parse(text);
    } catch {
        return null;
    }
}

/**
 * Reads one JSON document per line, and reconnects until the returned function is called.
 * @template Document
 * @param {object} options
 * @param {(document: Document) => void} onDocument
 * @param {(cause: string) => void} onError
 */
export function follow(options, onDocument, onError) {
    let stopped = false;
    let timer = 0;
    let channel = connect();

    function connect() {
        const opened = cockpit.channel(options);
        let partial = "";
        opened.addEventListener("message", (_, data) => {
            const lines = data.split("\n");
            lines[0] = partial + lines[0];
            partial = lines.pop() ?? "";
            for (const line of lines) {
                const document = parseJson(line);
                if (document) onDocument(document);
                else onError(`Unexpected output: ${line.slice(0, 200)}`);
            }
        });
        opened.addEventListener("close", (_, end) => {
            if (stopped) return;
            onError(causeOf(end));
            timer = setTimeout(() => { channel = connect(); }, RETRY_MS);
        });
        return opened;
    }

    return () => {
        stopped = true;
        clearTimeout(timer);
        channel.close("terminated");
    };
}
