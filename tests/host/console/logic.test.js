// States that a CIB file cannot produce, and the console's commands against the real parser.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { test } from "node:test";

import { argumentsOf, initialValues } from "../../../console/src/changes/change.js";
import * as hardware from "../../../console/src/changes/hardware.js";
import * as hosts from "../../../console/src/changes/hosts.js";
import * as protection from "../../../console/src/changes/protection.js";
import { incidentsOf } from "../../../console/src/changes/recovery.js";
import { bulkChanges } from "../../../console/src/changes/selection.js";
import * as storage from "../../../console/src/changes/storage.js";
import * as vms from "../../../console/src/changes/vms.js";
import { commandLine, size } from "../../../console/src/ui/format.js";
import { fabricLook, hostLook, linkLook, lunLook, witnessLook } from "../../../console/src/ui/states.js";
import { ratesBetween } from "../../../console/src/vm/rates.js";

const nodes = ["rz1", "rz2", "rz2"].map((site, id) => ({ name: `host${id}`, id, site, roles: ["compute"] }));
const status = { sites: ["rz1", "rz2"], node: "host0", nodes };

const lostSite = (quorate, ...codes) => ({
    ...status, quorate, witness: "",
    nodes: nodes.map(host => ({ ...host, state: host.site === "rz2" ? "OFFLINE" : "online" })),
    findings: ["site-down", ...codes].map(code => ({ code, where: code === "site-down" ? "rz2" : "mirror_red", problem: "" })),
});

function allChanges() {
    const vm = { name: "db", home: "rz1", site: "rz1" };
    const snapshot = { of: "vm:db", name: "first" };
    const { createVm, ...others } = vms;
    return [
        createVm(status),
        ...Object.values(others).map(change => change(vm, status)),
        ...Object.values(hardware).map(change => change(vm, "sda")),
        ...Object.values(hosts).map(change => change("site", "rz1")),
        protection.takeSnapshot(vm), protection.rollBack(vm, snapshot), protection.deleteSnapshot(snapshot),
        protection.backUp(vm, "/nonexistent"), protection.restore(vm, "/nonexistent", { backup: 1, disks: [{ name: "red/db" }] }),
        storage.addLun(status), storage.addVolume({ name: "red" }), storage.growVolume("red/db", 1),
        storage.addDatastore(status), ...bulkChanges(["db", "web"]),
        protection.restoreAsNew("db", "/nonexistent", { backup: 1 }),
        ...incidentsOf(lostSite(false, "mirror-split-brain")).map(incident => incident.change),
        storage.removeVolume({ name: "red/db", lun: "red" }), storage.removeVolume({ name: "red", lun: "red" }),
    ];
}

test("twinsite accepts every field of every change, and gets as far as reading the topology", () => {
    const sample = ({ choices, option = "" }) => choices?.at(-1)[0] ?? (/memory|size|bandwidth|disk/.test(option) ? "4G" : "2");
    const withoutAlternatives = allChanges().filter(change => change.fields?.some(field => field.replaces)).map(change => {
        const options = change.fields.filter(field => field.replaces).map(field => field.option);
        return { ...change, fields: change.fields.filter(field => !options.includes(field.option)) };
    });
    for (const change of [...allChanges(), ...withoutAlternatives]) {
        const values = initialValues(change).map((value, index) => value || sample(change.fields[index]));
        const args = ["--topology=/nonexistent/topology.json", ...argumentsOf(change, values), "--dry-run"];
        const { stderr } = spawnSync(process.env.TWINSITE, args, { encoding: "utf8" });
        assert.match(stderr, /nonexistent\/topology.json/, `${commandLine(args)}: ${stderr}`);
    }
});

test("a failover is offered only while the cluster waits for it", () => {
    const offered = (...args) => incidentsOf(lostSite(...args)).map(({ title, change }) => [title, change?.args[1]]);
    assert.deepEqual(offered(false), [["Site rz2 is unreachable", "--without=host1,host2"]]);
    assert.deepEqual(offered(true, "cluster-waits"), offered(false));
    assert.deepEqual(offered(true), [["Site rz2 is down", undefined]]);
    assert.deepEqual(offered(true, "mirror-split-brain")[1], ["LUN red has a split brain", "red"]);
});

test("a shell reads the equivalent command as the same arguments", () => {
    const args = ["a b", "it's", "$HOME", "*", "", "~", "--to=é;\n"];
    const script = `twinsite() { printf '%s\\0' "$@"; }; ${commandLine(args)}`;
    assert.deepEqual(execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1), args);
});

test("the link is judged by the hosts that can be reached", () => {
    const label = (...up) => linkLook({
        ...status, quorum: { links: up.map((connected, index) => ({ node_id: 1 + (index >> 1), connected })) },
    }).label;
    assert.equal(label(true, true, false, false), "Connected");
    assert.equal(label(true, false, true, false), "Degraded");
    assert.equal(label(false, false, false, false), "No contact");
    assert.equal(label(), "Unknown");
});

test("a fabric is judged by the paths that cross it", () => {
    const label = (...states) => fabricLook(states.map((state, index) => ({ host: `host${index}`, node: "host0", state }))).label;
    assert.equal(label("active", "standby", "unknown"), "Connected");
    assert.equal(label("active", "active", "down"), "Degraded");
    assert.equal(label("active", "down", "unknown"), "Down");
    assert.equal(label("active", "unknown"), "Unknown");
});

test("the arbiter's vote is not mistaken for the witness's", () => {
    const label = arbiter => witnessLook({ witness: "witness", quorum: { witness: true }, arbiter }).label;
    assert.equal(label(undefined), "Voting");
    assert.equal(label({ answers: true, witness: false }), "Unreachable");
    assert.equal(label({ answers: false }), "Unknown");
});

test("a resync shows its progress, and unknown states are not good", () => {
    const copies = [{ state: "up to date", running: true }, { state: "unknown", running: true }];
    assert.equal(lunLook({ copies, resync_percent: 0 }).label, "Resyncing, 0%");
    assert.equal(lunLook({ copies }).label, "Degraded");
    assert.deepEqual(hostLook("new state"), { tone: "unknown", label: "New state" });
    assert.deepEqual([null, 0, 0.5, 1536, 2 ** 21].map(size), ["–", "0 MiB", "512 KiB", "1.5 GiB", "2 TiB"]);
});

test("there is no rate across a migration, a restart or a missing counter", () => {
    const before = { node: "a", time_ms: 0, cpu_seconds: 10, memory_mib: 1, disk_mib: 0, network_mib: 2 };
    const now = { node: "a", time_ms: 2000, cpu_seconds: 11, memory_mib: 64, disk_mib: 8, network_mib: 2 };
    assert.deepEqual(ratesBetween(before, now), { cpus: 0.5, memory_mib: 64, disk_mib_s: 4, network_mib_s: 0 });
    assert.equal(ratesBetween(before, { ...now, node: "b" }), null);
    assert.equal(ratesBetween(before, { ...now, cpu_seconds: 1 }), null);
    assert.equal(ratesBetween({ ...before, disk_mib: null }, now).disk_mib_s, NaN);
});
