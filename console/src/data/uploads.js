// The files that users have uploaded to this host.
import { causeOf, parseJson, program, run } from "./process.js";

const KEEPER = "/usr/libexec/cockpit-twinsite/uploads";
const PART_BYTES = 2 ** 18;
const WINDOW_BYTES = 2 ** 23;

/** @typedef {{name: string, path: string, bytes: number}} Upload */

/** @returns {Promise<Upload[]>} */
export async function listUploads() {
    const { output, end } = await run(program([KEEPER, "list"], true));
    if (end["exit-status"] !== 0) throw new Error(causeOf(end));
    return parseJson(output);
}

/** @param {string} name */
export async function removeUpload(name) {
    const { end } = await run(program([KEEPER, "remove", name], true));
    if (end["exit-status"] !== 0) throw new Error(causeOf(end));
}

/**
 * Sends no more than a window ahead of what the host has written, so that memory use does not depend on the size.
 * @param {File} file
 * @param {(bytes: number) => void} onProgress
 * @param {AbortSignal} signal
 */
export async function upload(file, onProgress, signal) {
    /** @type {CockpitChannel<Uint8Array>} */
    const channel = cockpit.channel({ ...program([KEEPER, "receive", file.name, String(file.size)], true), binary: true });
    let written = 0;
    let partial = "";
    let wake = () => {};
    channel.addEventListener("message", (_, data) => {
        const lines = (partial + new TextDecoder().decode(data)).split("\n");
        partial = lines.pop() ?? "";
        written = Number(lines.at(-1) ?? written);
        onProgress(written);
        wake();
    });
    /** @type {Promise<ChannelEnd>} */
    const closed = new Promise(resolve => channel.addEventListener("close", (_, end) => { resolve(end); wake(); }));
    signal.addEventListener("abort", () => channel.close("cancelled"));
    try {
        for (let sent = 0; sent < file.size && channel.valid; sent += PART_BYTES) {
            const part = await file.slice(sent, sent + PART_BYTES).arrayBuffer();
            while (sent - written > WINDOW_BYTES && channel.valid) await new Promise(resolve => { wake = () => resolve(null); });
            if (channel.valid) channel.send(new Uint8Array(part));
        }
    } catch (error) {
        channel.close("cancelled");
        throw error;
    }
    const end = await closed;
    if (end["exit-status"] !== 0) throw new Error(causeOf(end));
}
