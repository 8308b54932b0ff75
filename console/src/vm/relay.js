// The byte stream to a guest's screen or serial port.
import { useEffect, useState } from "react";

import { causeOf, program } from "../data/process.js";

const RETRY_MS = 2000;
const LONGEST_RETRY_MS = 10_000;

/** @typedef {CockpitChannel<Uint8Array>} Relay */

/**
 * Reconnects when the stream ends, and when the VM changes hosts: a stream to a host that has lost power only falls silent.
 * @param {Vm} vm
 * @param {() => string[]} options of `vm console`, for each attempt
 * @param {(relay: Relay) => void} attach is called for each attempt
 * @returns {{look: import("../ui/states.js").Look, cause?: string}}
 */
export function useRelay({ name, node }, options, attach) {
    const [state, setState] = useState({ receiving: false, cause: "" });
    useEffect(() => {
        if (!node) return undefined;
        let stopped = false;
        let failures = 0;
        let timer = 0;
        let relay = connect();

        function connect() {
            const argv = ["twinsite", "vm", "console", name, "--stdio", ...options()];
            /** @type {Relay} */
            const opened = cockpit.channel({ ...program(argv, true), binary: true });
            setState({ receiving: false, cause: "" });
            opened.addEventListener("message", () => {
                failures = 0;
                setState(last => (last.receiving ? last : { receiving: true, cause: "" }));
            });
            opened.addEventListener("close", (_, end) => {
                if (stopped) return;
                setState({ receiving: false, cause: causeOf(end) });
                timer = setTimeout(() => { relay = connect(); }, Math.min(++failures * RETRY_MS, LONGEST_RETRY_MS));
            });
            attach(opened);
            return opened;
        }

        return () => {
            stopped = true;
            clearTimeout(timer);
            relay.close("terminated");
        };
    }, [name, node, options, attach]);
    if (!node) return { look: { tone: "off", label: "Waiting for the VM to run" } };
    if (state.cause) return { look: { tone: "warning", label: "Reconnecting" }, cause: state.cause };
    if (state.receiving) return { look: { tone: "good", label: `Connected to ${node}` } };
    return { look: { tone: "busy", label: `Waiting for output from ${node}` } };
}
