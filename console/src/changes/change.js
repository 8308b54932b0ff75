// A change is a twinsite command with a form for its arguments. The command validates the values.

/**
 * @typedef {object} Field
 * @property {string} label
 * @property {string} [option] such as "--size"; without it, the value is a positional argument
 * @property {boolean} [flag] a checkbox
 * @property {[value: string, text: string][]} [choices]
 * @property {import("../data/lists.js").ListName} [list] provides the choices
 * @property {string} [none] the text of the empty choice of a list; without it, any text may be typed
 * @property {{label: string, accept?: string}} [upload] adds a file to the list
 * @property {string} [value] the initial value
 * @property {string} [prefix] precedes the value in the argument
 * @property {string[]} [replaces] options of other fields that are omitted when this one has a value
 * @property {string} [help]
 * @property {boolean} [required]
 * @property {boolean} [advanced] hidden until the user asks for more options
 */

/**
 * @typedef {object} Change
 * @property {string} verb the label of its buttons
 * @property {string} title
 * @property {string[]} args
 * @property {string} [subject] the name that confirms a destructive plan; by default, the value of the first field
 * @property {boolean} [destructive] asks for the name even if no step is marked as destructive
 * @property {boolean} [overrides] takes over from a pending command, which a preview cannot see; runs whatever its plan is
 * @property {Field[]} [fields]
 * @property {string[]} [checks] what the user must verify before confirming
 */

export const WAIT = "--wait=1800";

/** @param {string[]} names @returns {[string, string][]} */
export const choicesOf = names => names.map(name => [name, name]);

/** @param {Change} change */
export const initialValues = ({ fields = [] }) => fields.map(field => field.value ?? field.choices?.[0]?.[0] ?? "");

/** @typedef {{index: number, text: string}} FieldError */

/**
 * A leading hyphen could denote an option or standard output.
 * @param {Change} change
 * @param {string[]} values
 * @returns {FieldError | null}
 */
export function validate({ fields = [] }, values) {
    for (const [index, field] of fields.entries()) {
        const value = values[index].trim();
        if (field.required && !value) return { index, text: `${field.label} is required.` };
        if (value.startsWith("-")) return { index, text: `${field.label} must not start with a hyphen.` };
    }
    return null;
}

/**
 * The field whose option or value the error of a plan names.
 * @param {Change} change
 * @param {string[]} values
 * @param {Partial<Plan>} plan
 * @returns {FieldError | null}
 */
export function blame({ fields = [] }, values, { error, findings = [] }) {
    if (!error || !["invalid-request", "no-such-object", "already-exists"].includes(error.code)) return null;
    const problems = findings.filter(finding => finding.severity === "error").map(finding => finding.problem);
    for (const text of [error.message, ...problems]) {
        const index = fields.findIndex(({ option, flag }, at) => {
            const value = values[at].trim();
            return value && !flag && (text.startsWith(`${option}:`) || text.includes(`"${value}"`) ||
                (value.startsWith("/") && text.includes(value)) || (!option && error.code === "already-exists"));
        });
        if (index >= 0) return { index, text: text.replace(/^--[a-z-]+: /, "") };
    }
    return null;
}

/** @param {Change} change @param {string[]} values one for each field; empty ones are omitted */
export function argumentsOf({ args, fields = [] }, values) {
    const replaced = fields.flatMap(({ replaces = [] }, index) => (values[index].trim() ? replaces : []));
    return args.concat(fields.flatMap(({ option = "", flag, prefix = "", replaces = [] }, index) => {
        const value = values[index].trim();
        if (!value || (replaced.includes(option) && !replaces.includes(option))) return [];
        if (!option) return prefix + value;
        return flag ? option : `${option}=${prefix}${value}`;
    }));
}
