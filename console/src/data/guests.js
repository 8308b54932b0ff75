// The addresses and the usage of the running guests.
import { useEffect, useState } from "react";

import { query } from "./query.js";

const INTERVAL_MS = 20_000;

/**
 * Asks again at once whenever `trigger` changes.
 * @param {boolean} enabled
 * @param {string} trigger
 * @returns {import("./query.js").Answer<{vms: Guest[], unreachable: string[]}>}
 */
export function useGuests(enabled, trigger) {
    const [answer, setAnswer] = useState({});
    useEffect(() => {
        if (!enabled) return undefined;
        const controller = new AbortController();
        let timer = 0;
        async function poll() {
            const next = cockpit.hidden ? null : await query(["vm", "list", "--guests"], true, controller.signal);
            if (controller.signal.aborted) return;
            if (next) setAnswer(next);
            timer = setTimeout(poll, INTERVAL_MS);
        }
        timer = setTimeout(poll, 500); // the states of many VMs change in quick succession
        return () => {
            controller.abort();
            clearTimeout(timer);
        };
    }, [enabled, trigger]);
    return answer;
}
