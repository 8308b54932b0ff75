import { bulkChanges } from "../changes/selection.js";
import { createVm, migrate, shutDown, start } from "../changes/vms.js";
import { useGuests } from "../data/guests.js";
import { useSession } from "../data/session.js";
import { href, useLocation } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { NONE, size } from "../ui/format.js";
import { QueryState, State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { vmLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";
import { VmPage } from "../vm/page.jsx";

/** @typedef {Vm & {guest?: Guest}} Row */

/** @param {string | number} total @param {string | false} used */
const withUse = (total, used) => <>{total}{used && <small className="below">{used}</small>}</>;

/** @type {import("../ui/table.jsx").Column<Row>[]} */
const COLUMNS = [
    { title: "Name", value: vm => vm.name, cell: vm => <a href={href(["vms", vm.name])}>{vm.name}</a> },
    { title: "State", value: vm => vmLook(vm).label, cell: vm => <State {...vmLook(vm)} /> },
    { title: "Host", value: vm => vm.node },
    { title: "Home site", value: vm => vm.home },
    { title: "Addresses", value: vm => vm.guest?.addresses?.join(" ") },
    { title: "CPUs", value: vm => vm.cpus,
        cell: ({ cpus, guest }) => withUse(cpus ?? NONE, guest?.used_cpus != null && `${guest.used_cpus.toFixed(2)} used`) },
    { title: "Memory", value: vm => vm.memory_mib,
        cell: ({ memory_mib: mib, guest }) =>
            withUse(size(mib), guest?.used_memory_mib != null && `${size(guest.used_memory_mib)} resident`) },
    { title: "Storage", value: vm => vm.volumes.join(", ") },
    { title: "Tags", value: vm => vm.tags?.join(", ") },
];

/** @param {string[]} names */
const bulkButtons = names => bulkChanges(names).map(change => <ChangeButton key={change.verb} change={change} />);

/** @param {{status: Status, search: string}} props */
function VmList({ status, search }) {
    const { admin } = useSession();
    const answer = useGuests(admin, status.vms.map(vm => vm.state === "running" && vm.node).join());
    const guests = new Map(answer.data?.vms?.map(guest => [`${guest.name} ${guest.node}`, guest]));
    const rows = status.vms.map(vm => ({ ...vm, guest: guests.get(`${vm.name} ${vm.node}`) }));
    const unreachable = answer.data?.unreachable ?? [];
    return (
        <Card title="Virtual machines" actions={<ChangeButton primary change={createVm(status)} />}>
            <Table noun="VMs" rows={rows} columns={COLUMNS} rowKey={vm => vm.name} sortBy="Name" search={search}
                onSearch={text => cockpit.location.replace(["vms"], text ? { search: text } : {})}
                bulk={admin ? bulkButtons : undefined} actions={vm => (
                    <>
                        <button disabled={!admin || !vm.node} onClick={() => cockpit.location.go(["vms", vm.name, "screen"])}>
                            Console
                        </button>
                        <ChangeButton change={vm.node ? shutDown(vm) : start(vm)} />
                        <ChangeButton change={migrate(vm, status)} disabled={vm.state !== "running"} />
                    </>
                )} />
            <QueryState answer={answer} what="addresses and usage" />
            {unreachable.length > 0 && <small>No addresses and usage from {unreachable.join(", ")}.</small>}
        </Card>
    );
}

/** @param {{status: Status}} props */
export function Vms({ status }) {
    const { path: [, name, tab], options } = useLocation();
    if (!name) return <VmList status={status} search={String(options.search ?? "")} />;
    const vm = status.vms.find(each => each.name === name);
    return vm ? <VmPage key={name} vm={vm} status={status} tab={tab} /> : <p className="empty">There is no VM "{name}".</p>;
}
