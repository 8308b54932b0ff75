import { addDisk, addInterface, detachDisk, detachInterface, ejectCd, insertCd } from "../changes/hardware.js";
import { growVolume } from "../changes/storage.js";
import { useQuery } from "../data/query.js";
import { useSession } from "../data/session.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { NONE, size, time } from "../ui/format.js";
import { Alert, NeedsAdmin, QueryState } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Table } from "../ui/table.jsx";

/** @param {import("../changes/change.js").Change[]} changes */
const buttons = changes => changes.map(change => <ChangeButton key={change.verb} change={change} />);

/** @param {{vm: Vm, details: Partial<VmDetails>}} props */
function Devices({ vm, details: { disks, networks, hardware, hardware_error: error } }) {
    const devices = [
        ...(disks ?? []).map(disk => ({
            name: `Disk ${disk.devices.join(", ")}`, source: disk.volume, detail: size(disk.size_mib),
            changes: [growVolume(disk.volume, disk.size_mib), detachDisk(vm, disk.volume)],
        })),
        ...(networks ?? []).map(({ name, mac }) =>
            ({ name: "Network interface", source: name, detail: mac, changes: mac ? [detachInterface(vm, mac)] : [] })),
        ...(hardware ?? []).filter(item => item.kind === "cdrom").map(({ device, value }) =>
            ({ name: `CD drive ${device}`, source: value, detail: "", changes: value === "empty" ? [] : [ejectCd(vm, device)] })),
    ];
    return (
        <>
            <Table noun="devices" rows={devices} actions={device => buttons(device.changes)} columns={[
                { title: "Device", value: device => device.name },
                { title: "Source", value: device => device.source },
                { title: "Details", value: device => device.detail },
            ]} />
            {error && <Alert tone="warning" title="The list may be incomplete or differ from the running VM">{error}</Alert>}
        </>
    );
}

/** @param {{vm: Vm}} props */
export function Summary({ vm }) {
    const { admin } = useSession();
    /** @type {import("../data/query.js").Answer<VmDetails>} */
    const answer = useQuery(admin ? ["vm", "show", vm.name] : null, JSON.stringify(vm));
    const details = answer.data ?? {};
    const pending = details.pending?.map(({ kind, device, from, to }) => `${kind} ${device}: ${from || NONE} → ${to || NONE}`);
    const facts = {
        Host: vm.node, "Home site": vm.home, CPUs: vm.cpus, Memory: size(vm.memory_mib),
        Addresses: details.addresses?.join(" "), Tags: vm.tags?.join(", "),
        "On this host since": time(details.on_node_since), "Last backup": time(vm.last_backup),
        "Last test restore": time(vm.last_restore_test), "Last off-site backup": time(vm.last_offsite_backup),
    };
    return (
        <>
            {pending?.length ? <Alert tone="info" title="Restart pending">{pending.join("\n")}</Alert> : null}
            {details.failures?.map(({ node, action, reason }, index) =>
                <Alert key={index} tone="warning" title={`The ${action} action failed on ${node}`}>{reason}</Alert>)}
            <dl className="card facts">
                {Object.entries(facts).map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value || NONE}</dd></div>)}
            </dl>
            <Card title="Devices" actions={buttons([addDisk(vm), addInterface(vm), insertCd(vm)])}>
                {admin ? <QueryState answer={answer} what="the devices" /> : <NeedsAdmin what="the devices" />}
                {details.disks && <Devices vm={vm} details={details} />}
            </Card>
        </>
    );
}
