// Commands that change nothing.
import { useEffect, useState } from "react";

import { causeOf, parseJson, run, twinsite } from "./process.js";
import { useSession } from "./session.js";

/**
 * A failed command may still return part of its document.
 * @template Document
 * @typedef {{data?: Partial<Document>, error?: string, loading?: boolean}} Answer
 */

/**
 * @template Document
 * @param {string[]} args
 * @param {boolean} admin
 * @param {AbortSignal} signal
 * @returns {Promise<Answer<Document>>}
 */
export async function query(args, admin, signal) {
    const { output, end } = await run(twinsite(args, admin), signal);
    const data = parseJson(output);
    if (!data) return { error: causeOf(end) };
    // Status 1 without an error means that the document has findings.
    const completed = end["exit-status"] === 0 || end["exit-status"] === 1;
    return { data, error: data.error?.message ?? (completed ? undefined : causeOf(end)) };
}

/**
 * Runs the command again after each task, and whenever `trigger` changes. The last answer stays visible meanwhile.
 * @template Document
 * @param {string[] | null} args null runs nothing
 * @param {unknown} [trigger]
 * @returns {Answer<Document>}
 */
export function useQuery(args, trigger) {
    const { admin, finishedTasks } = useSession();
    const key = args && JSON.stringify(args);
    const [last, setLast] = useState({ key: "", answer: {} });
    useEffect(() => {
        if (!key) return undefined;
        const controller = new AbortController();
        query(JSON.parse(key), admin, controller.signal).then(answer => controller.signal.aborted || setLast({ key, answer }));
        return () => controller.abort();
    }, [key, admin, finishedTasks, trigger]);
    return last.key === key ? last.answer : { loading: key !== null };
}
