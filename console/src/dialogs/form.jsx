// The first page of a change: its arguments.
import { useEffect, useId, useRef, useState } from "react";

import { validate } from "../changes/change.js";
import { useList } from "../data/lists.js";
import { capitalize } from "../ui/format.js";
import { UploadButton } from "../ui/upload-button.jsx";

/** @import { Change, Field, FieldError } from "../changes/change.js" */
/** @typedef {{id: string, value: string, onChange: (event: {target: {value: string}}) => void}} Shared */

const PLAIN = { autoComplete: "off", autoCapitalize: "off", spellCheck: false };

/** @param {[string, string][]} choices */
const optionsOf = choices => choices.map(([key, text]) => <option key={key} value={key}>{text}</option>);

/** @param {{field: Field, list: import("../data/lists.js").ListName, shared: Shared}} props */
function ListInput({ field, list, shared }) {
    const { choices, error, reload } = useList(list);
    const listId = `${shared.id}list`;
    if (field.none === undefined) {
        return <><input {...shared} {...PLAIN} list={listId} /><datalist id={listId}>{optionsOf(choices)}</datalist></>;
    }

    /** @param {string} name */
    async function selectUploaded(name) {
        const found = (await reload()).find(([path]) => path.endsWith(`/${name}`));
        if (found) shared.onChange({ target: { value: found[0] } });
    }

    return (
        <>
            <select {...shared}>{optionsOf([["", field.none], ...choices])}</select>
            {error && <small className="field-error">The list is unavailable: {error}</small>}
            {field.upload && <UploadButton {...field.upload} onDone={selectUploaded} />}
        </>
    );
}

/** @param {{field: Field, value: string, focus?: boolean, error?: string, onChange: (value: string) => void}} props */
export function Input({ field, value, focus, error, onChange }) {
    const id = useId();
    const box = useRef(/** @type {HTMLDivElement | null} */ (null));
    useEffect(() => {
        if (error) /** @type {HTMLElement | null | undefined} */ (box.current?.querySelector("input, select"))?.focus();
    }, [error]);
    if (field.flag) {
        return (
            <label className="checkbox">
                <input type="checkbox" autoFocus={focus} checked={value !== ""}
                    onChange={event => onChange(event.target.checked ? "on" : "")} />
                {field.label}
            </label>
        );
    }
    const shared = {
        id, value, autoFocus: focus, required: field.required, "aria-describedby": `${id}help`, "aria-invalid": Boolean(error),
        onChange: (/** @type {{target: {value: string}}} */ event) => onChange(event.target.value),
    };
    return (
        <div className="field" ref={box}>
            <label htmlFor={id} className={field.required ? "required" : ""}>{field.label}</label>
            {field.list && <ListInput field={field} list={field.list} shared={shared} />}
            {field.choices && <select {...shared}>{optionsOf(field.choices)}</select>}
            {!field.list && !field.choices && <input {...shared} {...PLAIN} />}
            {error
                ? <small id={`${id}help`} key="error" className="field-error" role="alert">{capitalize(error)}</small>
                : <small id={`${id}help`}>{field.help}</small>}
        </div>
    );
}

/**
 * @param {object} props
 * @param {Change} props.change
 * @param {string[]} props.initial
 * @param {FieldError | null} props.refusal what the command has said about the initial values
 * @param {(values: string[]) => void} props.onSubmit
 * @param {() => void} props.onClose
 */
export function Form({ change, initial, refusal, onSubmit, onClose }) {
    const [values, setValues] = useState(initial);
    const [error, setError] = useState(refusal);
    const { fields = [] } = change;
    const [more] = useState(fields.some((field, index) => field.advanced && initial[index] !== ""));
    const inputs = (/** @type {boolean} */ advanced) => fields.map((field, index) => Boolean(field.advanced) === advanced &&
        <Input key={index} field={field} value={values[index]} focus={index === 0}
            error={error?.index === index ? error.text : ""}
            onChange={value => setValues(last => last.map((old, at) => (at === index ? value : old)))} />);

    /** @param {import("react").FormEvent} event */
    function submit(event) {
        event.preventDefault();
        const problem = validate(change, values);
        if (problem) setError(problem);
        else onSubmit(values);
    }

    return (
        <form className="stack" onSubmit={submit}>
            <div className="fields">{inputs(false)}</div>
            {fields.some(field => field.advanced) &&
                <details open={more}><summary>More options</summary><div className="fields">{inputs(true)}</div></details>}
            <footer className="row">
                <button className="primary">Review</button>
                <button type="button" className="link" onClick={onClose}>Cancel</button>
            </footer>
        </form>
    );
}
