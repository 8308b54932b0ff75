// The live cluster status.
import { useEffect, useRef, useState } from "react";

import { follow, twinsite } from "./process.js";

const VIEWER_SOCKET = "/run/cockpit-twinsite.socket";
const SILENCE_S = 7; // the command sends a heartbeat every two seconds

/** @typedef {{status: Status | null, problem: string, confirmed: number}} Feed */

/**
 * With a `problem`, the status is stale: it was last known to be current at the Unix time `confirmed`.
 * @param {boolean} admin
 * @returns {Feed}
 */
export function useStatus(admin) {
    const [status, setStatus] = useState(/** @type {Status | null} */ (null));
    const [problem, setProblem] = useState("");
    const confirmed = useRef(0);
    useEffect(() => {
        let error = "";
        const startTimer = () =>
            setTimeout(() => setProblem(error || `The host has not responded for ${SILENCE_S} seconds.`), SILENCE_S * 1000);
        let timer = startTimer();

        /** @param {Status | {error: {message: string}} | {heartbeat: number}} line */
        function receive(line) {
            clearTimeout(timer);
            timer = startTimer();
            if ("error" in line) {
                error = line.error.message;
            } else if ("cluster" in line) {
                error = "";
                setStatus(line);
            }
            if (!error) confirmed.current = Date.now() / 1000;
            setProblem(error);
        }

        const source = admin ? twinsite(["status", "--follow"], true) : { payload: "stream", unix: VIEWER_SOCKET };
        const stop = follow(source, receive, cause => {
            error = admin ? cause : `${VIEWER_SOCKET}: ${cause}`;
            setProblem(error);
        });
        return () => {
            clearTimeout(timer);
            stop();
        };
    }, [admin]);
    return { status, problem, confirmed: confirmed.current };
}
