// A change is a twinsite command with a form for its arguments. The command validates the values.

/**
 * @typedef {object} Field
 * @property {string} label
 * @property {string} [option] such as "--size"; without it, the value is a positional argument
 * @property {boolean} [flag] a checkbox
 * @property {[value: string, text: string][]} [choices]
 * @property {string} [value] the initial value
 * @property {string} [prefix] precedes the value in the argument
 * @property {string[]} [replaces] options that are omitted when this field has a value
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
 * @property {Field[]} [fields]
 */

export const WAIT = "--wait=1800";

/** @param {string[]} names @returns {[string, string][]} */
export const choicesOf = names => names.map(name => [name, name]);

/** @param {Change} change */
export const initialValues = ({ fields = [] }) => fields.map(field => field.value ?? field.choices?.[0]?.[0] ?? "");

/** A leading hyphen could denote an option or standard output. @param {Change} change @param {string[]} values */
export function validate({ fields = [] }, values) {
    for (const [index, field] of fields.entries()) {
        const value = values[index].trim();
        if (field.required && !value) return `${field.label} is required.`;
        if (value.startsWith("-")) return `${field.label} must not start with a hyphen.`;
    }
    return "";
}

/** @param {Change} change @param {string[]} values one for each field; empty ones are omitted */
export function argumentsOf({ args, fields = [] }, values) {
    const replaced = fields.flatMap(({ replaces = [] }, index) => (values[index].trim() ? replaces : []));
    return args.concat(fields.flatMap(({ option, flag, prefix = "" }, index) => {
        const value = values[index].trim();
        if (!value || replaced.includes(option ?? "")) return [];
        if (!option) return prefix + value;
        return flag ? option : `${option}=${prefix}${value}`;
    }));
}
