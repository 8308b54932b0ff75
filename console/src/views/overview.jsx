import { href } from "../data/shell.js";
import { SiteMap } from "../map/site-map.jsx";
import { Findings } from "../ui/findings.jsx";
import { capitalize, size } from "../ui/format.js";
import { State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { byUrgency, isInSync, lossLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

/** @param {{status: Status}} props */
function Totals({ status: { vms, nodes, luns, quorate, quorum, isolation } }) {
    const totals = [
        { view: "vms", label: "VMs running", good: vms.filter(vm => ["running", "migrating"].includes(vm.state)), all: vms },
        { view: "hosts", label: "Hosts online", good: nodes.filter(host => host.state === "online"), all: nodes },
        { view: "storage", label: "LUNs in sync", good: luns.filter(isInSync), all: luns },
    ];
    return (
        <div className="totals">
            {totals.map(({ view, label, good, all }) =>
                <a key={view} className="card" href={href([view])}>
                    <strong>{good.length} of {all.length}</strong><small>{label}</small>
                </a>)}
            <div className="card">
                <strong><State tone={quorate ? "good" : "bad"} label={quorate ? "Quorate" : "No quorum"} /></strong>
                <small>{quorum && `${quorum.votes} of ${quorum.expected_votes} votes, `}{isolation} policy</small>
            </div>
        </div>
    );
}

/** @param {{capacity: Status["capacity"]}} props */
function Capacity({ capacity }) {
    if (!capacity.known) return <p className="empty">Not checked: set memory_mib for every compute node in the topology.</p>;
    const losses = capacity.losses.map(loss => ({ ...loss, look: lossLook(loss.verdict) })).sort(byUrgency);
    const headroom = Object.entries(capacity.largest_vm_that_may_be_added_mib).map(([site, mib]) => `${size(mib)} in ${site}`);
    return (
        <>
            <p>Largest VM that can still be added: {headroom.join(", ")}.</p>
            <Table noun="failures" rows={losses} columns={[
                { title: "Failure of", value: loss => `${capitalize(loss.kind)} ${loss.name}` },
                { title: "Result", value: loss => loss.verdict, cell: loss => <><State {...loss.look} /> {loss.reason}</> },
                { title: "Memory needed", value: loss => loss.displaced_mib, cell: loss => size(loss.displaced_mib) },
                { title: "Memory free", value: loss => loss.free_mib, cell: loss => size(loss.free_mib) },
            ]} />
        </>
    );
}

/** @param {{status: Status}} props */
export function Overview({ status }) {
    const findings = (
        <Card title="Findings">
            {status.findings.length === 0 && <State tone="good" label="No problems found" />}
            <Findings findings={status.findings} />
            {status.not_compared?.map(text => <State key={text} tone="unknown" label={capitalize(text)} />)}
        </Card>
    );
    return (
        <>
            <Totals status={status} />
            {status.verdict !== "ok" && findings}
            <Card title="Sites" actions={<small>Select a site, host, PDU or the link to simulate its failure</small>}>
                <SiteMap status={status} />
            </Card>
            {status.verdict === "ok" && findings}
            <Card title="Failover capacity"><Capacity capacity={status.capacity} /></Card>
        </>
    );
}
