// Arranges the current status, or a prediction on top of it, for the site map.
import { byUrgency, fateLook, hostLook, isInSync, lunLook, replicaLook, vmLook } from "../ui/states.js";

/** @import { Look } from "../ui/states.js" */
/** @typedef {{name: string, node: string, home: string, look: Look, mib: number, departed?: boolean}} Chip */
/** @typedef {{host: Host, look: Look, usedMib: number, chips: Chip[]}} HostPicture */
/** @typedef {{node: string, side: number, promoted: boolean, look?: Look}} ReplicaPicture */
/** @typedef {{lun: Lun, look: Look, replicating: boolean, percent?: number, replicas: ReplicaPicture[]}} MirrorPicture */

/** @type {Look} */
export const FAILS = { tone: "bad", label: "Fails" };

/** @param {Vm} vm @param {VmOutcome} [outcome] @returns {Chip[]} */
function chipsOf(vm, outcome) {
    const chip = { name: vm.name, node: vm.node, home: vm.home, look: vmLook(vm), mib: vm.memory_mib ?? 0 };
    if (!outcome) return [chip];
    const { from, to, fate } = outcome;
    const after = { ...chip, node: to || from, look: fateLook(fate), mib: to ? chip.mib : 0 };
    if (!from || !to || from === to) return [after];
    return [after, { ...chip, node: from, look: { tone: "off", label: `to ${to}` }, mib: 0, departed: true }];
}

/** @param {Status} status @param {Lun} lun @param {Prediction} [prediction] @returns {MirrorPicture} */
function mirrorOf(status, lun, prediction) {
    const outcome = prediction?.luns.find(each => each.lun === lun.name);
    const replicas = lun.copies.map(replica => {
        const promotedNow = lun.converged ? replica.running && lun.promoted_on !== "" : replica.node === lun.promoted_on;
        const predicted = prediction?.failed_nodes.includes(replica.node) ? FAILS : undefined;
        return {
            node: replica.node,
            side: status.nodes.find(host => host.name === replica.node)?.site === status.sites[0] ? 0 : 1,
            promoted: outcome?.promoted_on.includes(replica.node) ?? promotedNow,
            look: prediction ? predicted : replicaLook(replica),
        };
    });
    const percent = lun.resync_percent;
    if (!prediction) return { lun, replicas, percent, look: lunLook(lun), replicating: isInSync(lun) || percent != null };
    const look = outcome ? fateLook(outcome.fate) : lunLook(lun);
    return {
        lun, replicas, look: look.tone === "good" ? { ...look, label: "Stays available" } : look,
        replicating: isInSync(lun) && replicas.every(replica => !replica.look),
    };
}

/** @param {Status} status @param {Prediction} [prediction] */
export function pictureOf(status, prediction) {
    const outcomes = new Map(prediction?.vms.map(outcome => [outcome.vm, outcome]));
    const chips = status.vms.flatMap(vm => chipsOf(vm, outcomes.get(vm.name))).sort(byUrgency);
    /** @type {HostPicture[]} */
    const hosts = status.nodes.map(host => {
        const own = chips.filter(chip => chip.node === host.name);
        return {
            host, chips: own,
            look: prediction?.failed_nodes.includes(host.name) ? FAILS : hostLook(host.state),
            usedMib: prediction ? own.reduce((sum, chip) => sum + chip.mib, 0) : host.used_mib,
        };
    });
    const names = new Set(status.nodes.map(host => host.name));
    return {
        hosts,
        unplaced: chips.filter(chip => !names.has(chip.node)),
        mirrors: status.luns.map(lun => mirrorOf(status, lun, prediction)).sort(byUrgency),
    };
}
