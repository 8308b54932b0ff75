// The guest's serial console, with xterm.js.
import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { Terminal } from "xterm";

import { ConsoleCard } from "./console-card.jsx";
import { useRelay } from "./relay.js";

/** @import { Relay } from "./relay.js" */

/** @param {{vm: Vm}} props */
export default function Serial({ vm }) {
    const element = useRef(/** @type {HTMLDivElement | null} */ (null));
    const current = useRef(/** @type {Relay | null} */ (null));
    // A serial line cannot tell the guest about another size.
    const [terminal] = useState(() => new Terminal({ cols: 80, rows: 24, fontFamily: "monospace", rendererType: "dom" }));
    useEffect(() => {
        /** @param {string} text */
        const send = text => current.current?.valid && current.current.send(new TextEncoder().encode(text));
        if (element.current) terminal.open(element.current);
        if (terminal.onData) terminal.onData(send);
        else terminal.on?.("data", send);
        return () => terminal.dispose();
    }, [terminal]);
    const attach = useCallback((/** @type {Relay} */ opened) => {
        const decoder = new TextDecoder();
        current.current = opened;
        opened.addEventListener("message", (_, data) => terminal.write(decoder.decode(data, { stream: true })));
    }, [terminal]);

    // Only one attempt per click is forced, or two pages would keep disconnecting each other.
    const [takeovers, setTakeovers] = useState(0);
    const options = useMemo(() => {
        const once = takeovers > 0 ? ["--force"] : [];
        return () => once.splice(0);
    }, [takeovers]);
    const relay = useRelay(vm, options, attach);
    const actions = (
        <button disabled={!vm.node} title="Disconnect any other session" onClick={() => setTakeovers(takeovers + 1)}>
            Take over
        </button>
    );
    return (
        <ConsoleCard title="Serial console" relay={relay} actions={actions}><div ref={element} className="serial" /></ConsoleCard>
    );
}
