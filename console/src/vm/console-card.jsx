import { useRef } from "react";

import { State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";

/** @import { KeyboardEvent, ReactNode } from "react" */
/** @import { useRelay } from "./relay.js" */

/**
 * The frame of a console. The guest gets every key, including Tab, so Shift+Escape moves the focus out.
 * @param {{title: string, relay: ReturnType<typeof useRelay>, actions: ReactNode, children: ReactNode}} props
 */
export function ConsoleCard({ title, relay, actions, children }) {
    const hint = useRef(/** @type {HTMLElement | null} */ (null));

    /** Waits for Shift to be released, because the guest would otherwise consider it held. @param {KeyboardEvent} event */
    function release(event) {
        if (event.key !== "Escape" || !event.shiftKey) return;
        event.stopPropagation();
        const listening = new AbortController();
        window.addEventListener("keyup", ({ shiftKey }) => {
            if (shiftKey) return;
            listening.abort();
            setTimeout(() => hint.current?.focus());
        }, { capture: true, signal: listening.signal });
    }

    return (
        <Card title={title} actions={<><span role="status"><State {...relay.look} /></span>{actions}</>}>
            <div onKeyDownCapture={release}>{children}</div>
            <small ref={hint} tabIndex={-1}>
                {relay.cause ?? "Click the console to type. Shift+Escape releases the keyboard."}
            </small>
        </Card>
    );
}
