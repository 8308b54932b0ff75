// Changes to one or more selected VMs.
import { count } from "../ui/format.js";

/** @import { Change } from "./change.js" */

/** @param {string[]} names @param {string} verb @param {string} command @param {string[]} options @returns {Change} */
function forAll(names, verb, command, ...options) {
    const subject = names.length === 1 ? names[0] : count(names.length, "VM");
    return { verb, title: `${verb} ${subject}`, subject, args: ["vm", command, ...names, ...options] };
}

/** @param {string[]} names @returns {Change} */
export const tag = names => ({
    ...forAll(names, "Tag", "tag"),
    fields: [{ label: "Add tag", option: "--add" }, { label: "Remove tag", option: "--remove" }],
});

/** @param {string[]} names @returns {Change[]} */
export const bulkChanges = names => [
    forAll(names, "Start", "start"), forAll(names, "Shut down", "stop"), forAll(names, "Restart", "restart"),
    forAll(names, "Migrate", "migrate"), tag(names), { ...forAll(names, "Power off", "stop", "--force"), destructive: true },
];
