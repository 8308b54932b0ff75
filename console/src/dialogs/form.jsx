// The first page of a change: its arguments.
import { useId, useState } from "react";

import { validate } from "../changes/change.js";
import { Alert } from "../ui/indicators.jsx";

/** @import { Change, Field } from "../changes/change.js" */

/** @param {{field: Field, value: string, focus?: boolean, onChange: (value: string) => void}} props */
export function Input({ field, value, focus, onChange }) {
    const id = useId();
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
        id, value, autoFocus: focus, required: field.required, "aria-describedby": `${id}help`,
        onChange: (/** @type {{target: {value: string}}} */ event) => onChange(event.target.value),
    };
    return (
        <div className="field">
            <label htmlFor={id} className={field.required ? "required" : ""}>{field.label}</label>
            {field.choices
                ? <select {...shared}>{field.choices.map(([key, text]) => <option key={key} value={key}>{text}</option>)}</select>
                : <input {...shared} autoComplete="off" autoCapitalize="off" spellCheck={false} />}
            <small id={`${id}help`}>{field.help}</small>
        </div>
    );
}

/** @param {{change: Change, initial: string[], onSubmit: (values: string[]) => void, onClose: () => void}} props */
export function Form({ change, initial, onSubmit, onClose }) {
    const [values, setValues] = useState(initial);
    const [error, setError] = useState("");
    const { fields = [] } = change;
    const inputs = (/** @type {boolean} */ advanced) => fields.map((field, index) => Boolean(field.advanced) === advanced &&
        <Input key={index} field={field} value={values[index]} focus={index === 0}
            onChange={value => setValues(values.map((old, at) => (at === index ? value : old)))} />);

    /** @param {import("react").FormEvent} event */
    function submit(event) {
        event.preventDefault();
        const problem = validate(change, values);
        if (problem) setError(problem);
        else onSubmit(values);
    }

    return (
        <form className="stack" onSubmit={submit}>
            {error && <Alert tone="bad" title={error} />}
            <div className="fields">{inputs(false)}</div>
            {fields.some(field => field.advanced) &&
                <details><summary>More options</summary><div className="fields">{inputs(true)}</div></details>}
            <footer className="row">
                <button className="primary">Review</button>
                <button type="button" className="link" onClick={onClose}>Cancel</button>
            </footer>
        </form>
    );
}
