// The guest's screen, with noVNC.
import RFB from "novnc/core/rfb.js";
import { useCallback, useRef } from "react";

import { ConsoleCard } from "./console-card.jsx";
import { useRelay } from "./relay.js";

/** @import { Relay } from "./relay.js" */
/** @typedef {((event: object) => void) | null} Handler */

const vncOptions = () => ["--vnc"];

/** The part of WebSocket that noVNC needs. @param {Relay} relay */
function asSocket(relay) {
    const socket = {
        binaryType: "arraybuffer", protocol: "", readyState: "open", onopen: null, onerror: null,
        onmessage: /** @type {Handler} */ (null),
        onclose: /** @type {Handler} */ (null),
        send: (/** @type {Uint8Array} */ data) => relay.send(data.slice()),
        close: () => queueMicrotask(() => relay.close("protocol-error")),
    };
    relay.addEventListener("message", (_, data) => socket.onmessage?.({ data }));
    relay.addEventListener("close", () => {
        socket.readyState = "closed";
        socket.onclose?.({});
    });
    return socket;
}

/** @param {{vm: Vm}} props */
export default function Screen({ vm }) {
    const element = useRef(/** @type {HTMLDivElement | null} */ (null));
    const client = useRef(/** @type {RFB | null} */ (null));
    const attach = useCallback((/** @type {Relay} */ opened) => {
        const parent = element.current;
        if (!parent) return;
        // The canvas is replaced for each connection; its parent keeps the focus in between.
        opened.addEventListener("close", () => parent.contains(document.activeElement) && parent.focus());
        client.current = new RFB(parent, asSocket(opened));
        client.current.scaleViewport = true;
        client.current.background = "black";
        const canvas = parent.querySelector("canvas");
        canvas?.setAttribute("tabindex", "0");
        if (document.activeElement === parent) canvas?.focus();
    }, []);
    const relay = useRelay(vm, vncOptions, attach);
    const actions = (
        <>
            <button disabled={relay.look.tone !== "good"} onClick={() => client.current?.sendCtrlAltDel()}>
                Send Ctrl+Alt+Del
            </button>
            <button onClick={() => element.current?.requestFullscreen()}>Full screen</button>
        </>
    );
    return (
        <ConsoleCard title="Screen" relay={relay} actions={actions}>
            <div ref={element} className="screen" tabIndex={-1} role="application" aria-label={`Screen of ${vm.name}`} />
        </ConsoleCard>
    );
}
