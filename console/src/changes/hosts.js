// Changes to hosts and sites.
import { WAIT } from "./change.js";

/** @import { Change } from "./change.js" */

/** @param {"node" | "site"} kind @param {string} name @returns {Change} */
export const drain = (kind, name) => ({
    verb: kind === "site" ? "Drain site" : "Drain", title: `Drain ${name}`, subject: name, args: ["drain", kind, name, WAIT],
    fields: [{ label: "Keep the mirrors replicating", option: "--keep-mirrors", flag: true }],
});

/** @param {"node" | "site"} kind @param {string} name @returns {Change} */
export const undrain = (kind, name) => ({
    verb: kind === "site" ? "Undrain site" : "Undrain", title: `Undrain ${name}`, subject: name,
    args: ["undrain", kind, name, WAIT],
});
