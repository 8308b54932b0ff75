import { useState } from "react";

const LAST_STORE = "twinsite:backup-store";

/** The location of the backups: the one that is listed, what is being typed, and the form for it. @param {Status} status */
export function useStore(status) {
    const [store, setStore] = useState(sessionStorage.getItem(LAST_STORE) || status.backup_to);
    const [typed, setTyped] = useState(store);

    /** @param {import("react").SyntheticEvent} event */
    function apply(event) {
        event.preventDefault();
        sessionStorage.setItem(LAST_STORE, typed.trim());
        setStore(typed.trim());
    }

    const form = (
        <form className="row" onSubmit={apply}>
            <label className="row">
                Location <input size={36} value={typed} onChange={event => setTyped(event.target.value)} onBlur={apply} />
            </label>
            <button>List backups</button>
            <small>A directory on {status.node}, or ssh://HOST/DIRECTORY</small>
        </form>
    );
    return { store, typed: typed.trim(), form };
}
