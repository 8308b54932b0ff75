import { createVm, migrate, shutDown, start } from "../changes/vms.js";
import { useSession } from "../data/session.js";
import { href, useLocation } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { size } from "../ui/format.js";
import { State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { vmLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";
import { VmPage } from "../vm/page.jsx";

/** @type {import("../ui/table.jsx").Column<Vm>[]} */
const COLUMNS = [
    { title: "Name", value: vm => vm.name, cell: vm => <a href={href(["vms", vm.name])}>{vm.name}</a> },
    { title: "State", value: vm => vmLook(vm).label, cell: vm => <State {...vmLook(vm)} /> },
    { title: "Host", value: vm => vm.node },
    { title: "Home site", value: vm => vm.home },
    { title: "CPUs", value: vm => vm.cpus },
    { title: "Memory", value: vm => vm.memory_mib, cell: vm => size(vm.memory_mib) },
    { title: "Storage", value: vm => vm.volumes.join(", ") },
];

/** @param {{status: Status}} props */
export function Vms({ status }) {
    const { admin } = useSession();
    const { path: [, name, tab], options } = useLocation();
    if (name) {
        const vm = status.vms.find(each => each.name === name);
        return vm ? <VmPage key={name} vm={vm} status={status} tab={tab} /> : <p className="empty">There is no VM "{name}".</p>;
    }
    const search = String(options.search ?? "");
    return (
        <Card title="Virtual machines" actions={<ChangeButton primary change={createVm(status)} />}>
            <Table key={search} noun="VMs" rows={status.vms} columns={COLUMNS} rowKey={vm => vm.name} sortBy="Name"
                search={search} actions={vm => (
                    <>
                        <button disabled={!admin || !vm.node} onClick={() => cockpit.location.go(["vms", vm.name, "screen"])}>
                            Console
                        </button>
                        <ChangeButton change={vm.node ? shutDown(vm) : start(vm)} />
                        <ChangeButton change={migrate(vm, status)} disabled={vm.state !== "running"} />
                    </>
                )} />
        </Card>
    );
}
