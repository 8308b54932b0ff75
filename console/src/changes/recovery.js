// The incidents that wait for an operator, and the changes that end them.
import { capitalize } from "../ui/format.js";
import { choicesOf, WAIT } from "./change.js";

/** @import { Change } from "./change.js" */
/** @typedef {{title: string, text: string, change?: Change}} Incident */

/** @param {string[]} hosts @param {string} subject @param {Status} status @returns {Change} */
function failOver(hosts, subject, { witness, quorum, arbiter }) {
    const lacksWitness = witness && !(arbiter ? arbiter.witness : quorum?.witness);
    const missing = lacksWitness && !arbiter ? [...hosts, "witness"] : hosts;
    return {
        verb: "Fail over", title: `Fail over without ${subject}`, subject, destructive: true,
        args: ["go-live", `--without=${missing.join(",")}`, WAIT],
        fields: lacksWitness && arbiter
            ? [{ label: "New witness", option: "--new-witness", help: "A Debian host at a third site, if the witness is lost" }]
            : [],
        checks: [`I have verified that the power is off for ${missing.join(", ")}. This is not a network partition.`],
    };
}

/** @param {Finding} finding @param {Status} status @returns {Incident} */
function splitBrain({ where, problem }, { sites }) {
    const lun = where.replace(/^mirror_/, "");
    return {
        title: `LUN ${lun} has a split brain`, text: `${capitalize(problem)}.`,
        change: {
            verb: "Resolve", title: `Resolve the split brain of ${lun}`, subject: lun, destructive: true,
            args: ["resolve", lun, WAIT],
            fields: [{
                label: "Site whose data are kept", option: "--keep", required: true,
                choices: [["", "Select a site"], ...choicesOf(sites)],
                help: "The next page shows what each site has written, and what would be lost",
            }],
            checks: ["I have checked that the writes which are discarded are not needed, or have saved them."],
        },
    };
}

/** @param {Status} status @returns {Incident[]} */
export function incidentsOf(status) {
    const withCode = (/** @type {string} */ code) => status.findings.filter(finding => finding.code === code);
    const lost = status.nodes.filter(host => ["OFFLINE", "UNCLEAN"].includes(host.state));
    const names = lost.map(host => host.name);
    const [waits] = withCode("cluster-waits");
    const [down] = withCode("site-down");
    const unconfirmed = !status.quorate || lost.some(host => host.state === "UNCLEAN");
    const waitsForOperator = lost.length > 0 && (waits || (down && unconfirmed));
    const incidents = withCode("mirror-split-brain").map(finding => splitBrain(finding, status));
    if (down) {
        const subject = lost.every(host => host.site === down.where) ? down.where : names.join(",");
        incidents.unshift({
            title: `Site ${down.where} is ${waitsForOperator ? "unreachable" : "down"}`, text: `${capitalize(down.problem)}.`,
            change: waitsForOperator ? failOver(names, subject, status) : undefined,
        });
    } else if (waitsForOperator && waits) {
        incidents.unshift({
            title: `Recovery waits for ${names.join(", ")}`, text: `${capitalize(waits.problem)}.`,
            change: failOver(names, names.join(","), status),
        });
    }
    return incidents;
}
