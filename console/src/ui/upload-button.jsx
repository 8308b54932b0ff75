import { useEffect, useRef, useState } from "react";

import { upload } from "../data/uploads.js";
import { bytes, capitalize } from "./format.js";

/**
 * Selects a file and uploads it. The upload ends when the button disappears.
 * @param {object} props
 * @param {string} props.label
 * @param {string} [props.accept] file name extensions
 * @param {(name: string) => void | Promise<void>} props.onDone
 */
export function UploadButton({ label, accept, onDone }) {
    const input = useRef(/** @type {HTMLInputElement | null} */ (null));
    const controller = useRef(/** @type {AbortController | null} */ (null));
    const [transfer, setTransfer] = useState(/** @type {{name: string, percent: number, size: number} | null} */ (null));
    const [error, setError] = useState("");
    useEffect(() => () => controller.current?.abort(), []);

    /** @param {File} file */
    async function send(file) {
        const { signal } = controller.current = new AbortController();
        const show = (/** @type {number} */ done) => setTransfer(last => {
            const percent = Math.floor((100 * done) / (file.size || 1));
            return last?.percent === percent ? last : { name: file.name, percent, size: file.size };
        });
        setError("");
        show(0);
        input.current?.setCustomValidity("Wait until the upload has finished.");
        try {
            await upload(file, show, signal);
            await onDone(file.name);
        } catch (problem) {
            if (!signal.aborted) setError(`${file.name} was not uploaded. ${capitalize(/** @type {Error} */ (problem).message)}`);
        }
        input.current?.setCustomValidity("");
        if (input.current) input.current.value = "";
        setTransfer(null);
    }

    return (
        <span className="row">
            <input ref={input} type="file" className="unseen" tabIndex={-1} aria-label={`File: ${label}`} accept={accept}
                onChange={event => event.target.files?.[0] && send(event.target.files[0])} />
            {transfer
                ? <>
                    <span className="usage busy">
                        <progress aria-label={`Uploading ${transfer.name}`} value={transfer.percent} max={100} />
                        <small>{transfer.percent}% of {bytes(transfer.size)}</small>
                    </span>
                    <button type="button" className="link" onClick={() => controller.current?.abort()}>Cancel upload</button>
                </>
                : <button type="button" className="link" onClick={() => input.current?.click()}>{label}</button>}
            {error && <small className="field-error" role="alert">{error}</small>}
        </span>
    );
}
