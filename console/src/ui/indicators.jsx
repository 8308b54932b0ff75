// Small elements that show a state.
import { size } from "./format.js";
import { Icon } from "./icon.jsx";

/** @import { ReactNode } from "react" */
/** @import { Look, Tone } from "./states.js" */

/** @param {Look} props */
export function State({ tone, label }) {
    return <span className={`state ${tone}`}><Icon name={tone} />{label}</span>;
}

/** @param {{tone: Tone, title: string, children?: ReactNode}} props */
export function Alert({ tone, title, children }) {
    return (
        <div className={`alert ${tone}`} role={tone === "bad" ? "alert" : "status"}>
            <strong><State tone={tone} label={title} /></strong>
            {children && <div>{children}</div>}
        </div>
    );
}

/** @param {{label: string, used?: number | null, total: number | null, captioned?: boolean}} props in MiB */
export function Usage({ label, used, total, captioned }) {
    if (used == null || !total) return <span>{captioned && `${label}: `}{size(used)}</span>;
    return (
        <span className="usage busy">
            {captioned && <small aria-hidden="true">{label}</small>}
            <progress aria-label={label} value={used} max={total} />
            <small>{size(used)} of {size(total)}</small>
        </span>
    );
}

/** Shows that a query is running, or why it failed. @param {{answer: {loading?: boolean, error?: string}, what: string}} props */
export function QueryState({ answer, what }) {
    if (answer.loading) return <p className="empty" role="status">Loading {what}…</p>;
    return answer.error ? <Alert tone="bad" title={`Could not load ${what}`}>{answer.error}</Alert> : null;
}

/** @param {{what: string}} props */
export function NeedsAdmin({ what }) {
    return <p className="empty">Administrative access is required to see {what}.</p>;
}
