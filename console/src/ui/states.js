// The label and tone of each state that twinsite reports. A state that is not listed is never shown as good.
import { capitalize, size } from "./format.js";

/** @typedef {"bad" | "unknown" | "warning" | "busy" | "info" | "good" | "off"} Tone */
/** @typedef {{tone: Tone, label: string}} Look */

/** Most urgent first. @type {Tone[]} */
const TONES = ["bad", "unknown", "warning", "busy", "info", "good", "off"];

/** @param {{look: Look}} a @param {{look: Look}} b */
export const byUrgency = (a, b) => TONES.indexOf(a.look.tone) - TONES.indexOf(b.look.tone);

/** @param {Record<string, [Tone, string?]>} table @returns {(state: string) => Look} */
const lookup = table => state => ({ tone: table[state]?.[0] ?? "unknown", label: table[state]?.[1] ?? capitalize(state) });

export const verdictLook = lookup({
    ok: ["good", "Healthy"], notice: ["info"], warning: ["warning"], error: ["bad"], outage: ["bad"],
});
export const hostLook = lookup({
    online: ["good"], joining: ["busy"], standby: ["off"], drained: ["off"], maintenance: ["warning"],
    OFFLINE: ["bad", "Offline"], UNCLEAN: ["bad", "Lost, not fenced"],
});
export const resultLook = lookup({
    ok: ["good", "Completed"], running: ["busy"], incomplete: ["warning", "Completed with findings"],
    refused: ["warning"], failed: ["bad"], interrupted: ["bad"], cancelled: ["warning"],
});
export const fateLook = lookup({
    stays: ["good", "Unaffected"], migrates: ["busy"], moves: ["busy", "Fails over"], restarts: ["warning"],
    waits: ["bad", "Waits for storage"], stops: ["bad"], down: ["bad", "Unavailable"], stands: ["bad", "I/O suspended"],
});
export const lossLook = lookup({
    fits: ["good", "All VMs fit"], "leaves site": ["warning", "VMs overflow to the other site"],
    "does not fit": ["bad", "VMs do not fit"],
});
export const snapshotLook = lookup({ good: ["good"], overflowed: ["bad"], unfinished: ["warning"] });
export const pathLook = lookup({ active: ["good"], standby: ["off"], down: ["bad"] });

const vmStateLook = lookup({
    running: ["good"], stopped: ["off"], starting: ["busy"], stopping: ["busy"], migrating: ["busy"],
    failed: ["bad"], unmanaged: ["warning"], unconfigured: ["warning", "Not configured"],
});
const replicaStateLook = lookup({
    "up to date": ["good"], "up to date, peer unknown": ["warning"], "not up to date": ["warning"],
    "must not be promoted": ["bad"],
});

/** @param {Vm} vm @returns {Look} */
export function vmLook(vm) {
    if (vm.place === "beyond") return { tone: "unknown", label: "In the other partition" };
    if (vm.state === "stopped" && vm.outage) return { tone: "bad", label: "Down" };
    if (vm.state !== "running") return vmStateLook(vm.state);
    if (vm.outage) return { tone: "bad", label: "Out of service" };
    if (vm.degraded) return { tone: "warning", label: "Degraded" };
    if (vm.apart_from_lun) return { tone: "warning", label: "Running, remote storage" };
    return vm.place === "away" ? { tone: "info", label: "Running, away from home" } : vmStateLook(vm.state);
}

/** @param {Replica} replica @returns {Look} */
export function replicaLook(replica) {
    return replica.running || replica.state === "unknown" ? replicaStateLook(replica.state) : { tone: "off", label: "Stopped" };
}

/** @param {Lun} lun */
export const isInSync = lun => lun.copies.every(replica => replicaLook(replica).tone === "good");

/** @param {Lun} lun @returns {Look} */
export function lunLook(lun) {
    if (lun.place === "beyond") return { tone: "unknown", label: "In the other partition" };
    if (lun.outage) return { tone: "bad", label: "Out of service" };
    if (lun.disabled) return { tone: "off", label: "Disabled" };
    if (lun.resync_percent != null) return { tone: "busy", label: `Resyncing, ${Math.floor(lun.resync_percent)}%` };
    if (lun.trouble) return { tone: "warning", label: capitalize(lun.trouble) };
    if (!isInSync(lun) || lun.degraded) return { tone: "warning", label: "Degraded" };
    if (lun.paths?.some(path => path.state === "down")) return { tone: "warning", label: "Paths down" };
    return { tone: "good", label: lun.behind_kib ? `${size(lun.behind_kib / 1024)} behind` : "In sync" };
}

/** A node reaches its own portals without the fabric. @param {StoragePath[]} paths of one fabric @returns {Look} */
export function fabricLook(paths) {
    const known = paths.filter(path => path.host !== path.node && path.state !== "unknown");
    const down = known.filter(path => path.state === "down");
    if (known.length === 0) return { tone: "unknown", label: "Unknown" };
    if (down.length === known.length) return { tone: "bad", label: "Down" };
    return down.length > 0 ? { tone: "warning", label: "Degraded" } : { tone: "good", label: "Connected" };
}

/** From Corosync's links between this host and the hosts of the other site. @param {Status} status @returns {Look} */
export function linkLook({ nodes, node, quorum }) {
    const site = nodes.find(host => host.name === node)?.site;
    const peers = nodes.filter(host => host.site !== site)
        .map(host => quorum?.links.filter(link => link.node_id === host.id).map(link => link.connected) ?? []);
    if (!site || peers.flat().length === 0) {
        // Without Corosync's view, Pacemaker's membership can still show that the link works.
        const sites = new Set(nodes.filter(host => host.state === "online").map(host => host.site));
        return sites.size > 1 ? { tone: "good", label: "Connected" } : { tone: "unknown", label: "Unknown" };
    }
    const reached = peers.filter(links => links.includes(true)).flat();
    if (reached.length === 0) return { tone: "bad", label: "No contact" };
    return reached.includes(false) ? { tone: "warning", label: "Degraded" } : { tone: "good", label: "Connected" };
}

/** @param {Status} status @returns {Look} */
export function witnessLook({ witness, arbiter, quorum }) {
    if (!witness) return { tone: "off", label: "Not configured" };
    if (arbiter?.answers) return arbiter.witness ? { tone: "good", label: "Reachable" } : { tone: "bad", label: "Unreachable" };
    if (arbiter || !quorum) return { tone: "unknown", label: "Unknown" };
    return quorum.witness ? { tone: "good", label: "Voting" } : { tone: "bad", label: "Not voting" };
}
