import { drain, undrain } from "../changes/hosts.js";
import { href } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { capitalize, count } from "../ui/format.js";
import { State, Usage } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { hostLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

/**
 * A host that is offline may or may not be drained, so it gets both.
 * @param {"node" | "site"} kind
 * @param {string} name
 * @param {Host[]} hosts
 */
function drainButtons(kind, name, hosts) {
    return (
        <>
            <ChangeButton change={drain(kind, name)} disabled={hosts.every(host => host.state === "standby")} />
            <ChangeButton change={undrain(kind, name)} disabled={hosts.every(host => host.state === "online")} />
        </>
    );
}

/** @param {{status: Status}} props */
export function Hosts({ status }) {
    const vmsOn = (/** @type {Host} */ host) => status.vms.filter(vm => vm.node === host.name).length;
    /** @type {import("../ui/table.jsx").Column<Host>[]} */
    const columns = [
        { title: "Name", value: host => host.name },
        { title: "State", value: host => host.state, cell: host => <State {...hostLook(host.state)} /> },
        { title: "Roles", value: host => host.roles.map(capitalize).join(", ") },
        { title: "VMs", value: vmsOn,
            cell: host => <a href={href(["vms"], { search: host.name })}>{count(vmsOn(host), "VM")}</a> },
        { title: "Allocated memory", value: host => host.used_mib,
            cell: host => <Usage label="Allocated memory" used={host.used_mib} total={host.usable_mib} /> },
        { title: "PDUs", value: host => host.pdus.join(", ") },
    ];
    return status.sites.map(site => {
        const hosts = status.nodes.filter(host => host.site === site);
        return (
            <Card key={site} title={`Site ${site}`} actions={drainButtons("site", site, hosts)}>
                <Table noun="hosts" rows={hosts} columns={columns} rowKey={host => host.name}
                    actions={host => drainButtons("node", host.name, [host])} />
            </Card>
        );
    });
}
