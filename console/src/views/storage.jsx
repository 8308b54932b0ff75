import { addDatastore, addLun, addVolume, growVolume, removeVolume } from "../changes/storage.js";
import { useQuery } from "../data/query.js";
import { useSession } from "../data/session.js";
import { href } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { size } from "../ui/format.js";
import { NeedsAdmin, QueryState, State, Usage } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { lunLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";
import { Paths } from "./paths.jsx";
import { Uploads } from "./uploads.jsx";

/** @import { Column } from "../ui/table.jsx" */
/** @typedef {import("../data/query.js").Answer<{volumes: Volume[]}>} Listing */

/** @type {Record<string, string>} */
const ROLES = { data: "Unused", grants: "Volume grants", external: "External initiators", datastore: "Image files" };

/** @param {Lun} lun */
function accessOf({ datastore, datastore_used_percent: used, converged, paths }) {
    if (datastore) return `NFS datastore${used == null ? "" : `, ${used}% full`}`;
    if (converged) return "Local DRBD device";
    return paths ? "iSCSI multipath" : "iSCSI";
}

/** @param {Volume} volume */
const otherUse = ({ clients, role }) => clients?.join(", ") || ROLES[role];

/** @type {Column<Lun>[]} */
const LUN_COLUMNS = [
    { title: "Name", value: lun => lun.name },
    { title: "State", value: lun => lunLook(lun).label,
        cell: lun => <><State {...lunLook(lun)} /> <small>{lun.outage || lun.degraded}</small></> },
    { title: "Access", value: accessOf },
    { title: "Home site", value: lun => lun.home },
    { title: "Primary", value: lun => lun.promoted_on },
    { title: "Replicas", value: lun => lun.copies.map(replica => replica.node).join(", ") },
    { title: "Size", value: lun => lun.size_mib, cell: lun => size(lun.size_mib || null) },
];

/** @param {Pool} pool */
const usedMib = ({ pool_size_mib: total, pool_free_mib: free }) => (total == null || free == null ? null : total - free);

/** @type {Column<Pool>[]} */
const POOL_COLUMNS = [
    { title: "Host", value: pool => pool.name },
    { title: "Pool", value: pool => pool.pool },
    { title: "Provisioning", value: pool => (pool.pool.includes("/") ? "Thin" : "Thick") },
    { title: "Free", value: pool => pool.pool_free_mib, cell: pool => size(pool.pool_free_mib) },
    { title: "Used", value: usedMib,
        cell: pool => (pool.pool_error
            ? <State tone="unknown" label={pool.pool_error} />
            : <Usage label="Used space" used={usedMib(pool)} total={pool.pool_size_mib ?? null} />) },
];

/** @type {Column<Volume>[]} */
const VOLUME_COLUMNS = [
    { title: "Name", value: volume => volume.name },
    { title: "Used by", value: volume => volume.vms.join(" ") || otherUse(volume),
        cell: volume => (volume.vms.length > 0
            ? <span className="row">{volume.vms.map(vm => <a key={vm} href={href(["vms", vm])}>{vm}</a>)}</span>
            : <small>{otherUse(volume)}</small>) },
    { title: "Size", value: volume => volume.size_mib, cell: volume => size(volume.size_mib) },
    { title: "Allocated", value: volume => volume.allocated_mib,
        // DRBD's metadata makes a full allocation larger than the volume.
        cell: ({ allocated_mib: used, size_mib: total }) =>
            (used && total && used >= total ? "Fully" : <Usage label="Allocated space" used={used} total={total} />) },
];

/** @param {{status: Status}} props */
export function Storage({ status }) {
    const { admin } = useSession();
    const layout = JSON.stringify([status.luns.map(lun => lun.size_mib), status.vms.map(vm => vm.volumes)]);
    /** @type {Listing} */
    const listing = useQuery(["volume", "list"], layout);
    /** Slower, because it asks all storage nodes. @type {Listing} */
    const usage = useQuery(admin ? ["volume", "list", "--usage"] : null, layout);
    /** @type {import("../data/query.js").Answer<{nodes: Pool[]}>} */
    const nodes = useQuery(admin ? ["node", "list", "--pools"] : null, layout);
    const pools = nodes.data?.nodes?.filter(node => node.pool);
    const volumes = usage.data?.volumes ?? listing.data?.volumes;
    return (
        <>
            <Card title="LUNs"
                actions={<><ChangeButton change={addDatastore(status)} /><ChangeButton primary change={addLun(status)} /></>}>
                <Table noun="LUNs" rows={status.luns} columns={LUN_COLUMNS} rowKey={lun => lun.name}
                    actions={lun => !lun.datastore && <ChangeButton change={addVolume(lun)} />} />
            </Card>
            {status.luns.map(({ name, paths }) => paths && <Paths key={name} name={name} paths={paths} />)}
            <Card title="Pools">
                {admin ? <QueryState answer={nodes} what="the pools" /> : <NeedsAdmin what="the pools" />}
                {pools && <Table noun="pools" rows={pools} columns={POOL_COLUMNS} />}
            </Card>
            <Card title="Volumes">
                <QueryState answer={listing} what="the volumes" />
                <QueryState answer={{ error: usage.error }} what="the allocated space" />
                {volumes &&
                    <Table noun="volumes" rows={volumes} columns={VOLUME_COLUMNS} rowKey={volume => volume.name} search=""
                        actions={volume => volume.role !== "grants" && (
                            <>
                                {volume.vms.length === 0 && !volume.clients?.length &&
                                    <ChangeButton change={removeVolume(volume)} />}
                                <ChangeButton change={growVolume(volume.name, volume.size_mib)} />
                            </>
                        )} />}
            </Card>
            {admin && <Uploads host={status.node} />}
        </>
    );
}
