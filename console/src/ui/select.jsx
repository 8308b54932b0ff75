/**
 * A labelled choice for a toolbar.
 * @param {{label: string, value: string, choices: Record<string, string>, onChange: (value: string) => void}} props
 */
export function Select({ label, value, choices, onChange }) {
    return (
        <label className="row">
            <small>{label}</small>
            <select value={value} onChange={event => onChange(event.target.value)}>
                {Object.entries(choices).map(([key, text]) => <option key={key} value={key}>{text}</option>)}
            </select>
        </label>
    );
}
