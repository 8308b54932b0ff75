// What all views share.
import { createContext, useContext } from "react";

/**
 * @typedef {object} Session
 * @property {boolean} admin
 * @property {string} finishedTasks changes whenever a task ends
 * @property {(change: import("../changes/change.js").Change) => void} propose opens the dialog for a change
 */

export const SessionContext = createContext(/** @type {Session | null} */ (null));

export function useSession() {
    const session = useContext(SessionContext);
    if (!session) throw new Error("The component is outside of a session.");
    return session;
}
