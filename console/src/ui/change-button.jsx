import { useSession } from "../data/session.js";

/** @param {{change: import("../changes/change.js").Change, primary?: boolean, disabled?: boolean}} props */
export function ChangeButton({ change, primary, disabled }) {
    const { admin, propose } = useSession();
    const kind = change.destructive ? "danger" : "";
    return (
        <button type="button" className={primary ? "primary" : kind} disabled={disabled || !admin}
            title={admin ? change.title : "Requires administrative access"} onClick={() => propose(change)}>
            {change.verb}
        </button>
    );
}
