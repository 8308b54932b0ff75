// Changes run as tasks, which continue when the page is closed.
import { useEffect, useState } from "react";

import { causeOf, follow, program, run } from "./process.js";

const RUNNER = "/usr/libexec/cockpit-twinsite/task";

/** @param {string} title @param {string[]} args @returns {Promise<{id?: string, error?: string}>} */
export async function startTask(title, args) {
    const { output, end } = await run(program([RUNNER, "start", title, ...args], true));
    return end["exit-status"] === 0 ? { id: output.trim() } : { error: causeOf(end) };
}

/** Returns the error, or "". @param {string} id */
export async function cancelTask(id) {
    const { end } = await run(program([RUNNER, "cancel", id], true));
    return end["exit-status"] === 0 ? "" : causeOf(end);
}

/** The recent tasks on this host, newest first. @param {boolean} admin */
export function useTasks(admin) {
    const [state, setState] = useState({ tasks: /** @type {Task[]} */ ([]), error: "" });
    useEffect(() => {
        setState({ tasks: [], error: "" });
        if (!admin) return undefined;
        return follow(
            program([RUNNER, "follow"], true),
            (/** @type {Task[]} */ tasks) => setState({ tasks, error: "" }),
            error => setState(last => ({ ...last, error })));
    }, [admin]);
    return state;
}
