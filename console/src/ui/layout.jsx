// Containers.
import { useId, useLayoutEffect, useRef, useState } from "react";

import { href } from "../data/shell.js";

/** @import { ReactNode } from "react" */

/** @param {{title: string, actions?: ReactNode, children: ReactNode}} props */
export function Card({ title, actions, children }) {
    return (
        <section className="card" aria-label={title}>
            <header className="row spread"><h2>{title}</h2><div className="row">{actions}</div></header>
            {children}
        </section>
    );
}

/** @param {{label: string, base: string[], tabs: Record<string, {title: string}>, current: string}} props */
export function Tabs({ label, base, tabs, current }) {
    return (
        <nav className="tabs" aria-label={label}>
            {Object.entries(tabs).map(([key, { title }]) =>
                <a key={key} href={href([...base, key])} aria-current={key === current ? "page" : undefined}>{title}</a>)}
        </nav>
    );
}

/** @param {{title: string, onClose: () => void, children: ReactNode}} props */
export function Dialog({ title, onClose, children }) {
    const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
    const id = useId();
    useLayoutEffect(() => {
        const dialog = element.current;
        dialog?.showModal();
        return () => dialog?.close(); // returns the focus
    }, []);
    return <dialog ref={element} aria-labelledby={id} onCancel={onClose}><h2 id={id}>{title}</h2>{children}</dialog>;
}

/** Shows the first children, and the others on request. @param {{limit: number, children: ReactNode[]}} props */
export function Truncated({ limit, children }) {
    const [all, setAll] = useState(false);
    return (
        <>
            {all ? children : children.slice(0, limit)}
            {children.length > limit &&
                <button type="button" className="link" aria-expanded={all} onClick={() => setAll(!all)}>
                    {all ? "Show fewer" : `Show ${children.length - limit} more`}
                </button>}
        </>
    );
}
