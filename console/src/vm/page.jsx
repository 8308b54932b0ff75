// One VM: its actions and tabs.
import { lazy, Suspense } from "react";

import { resize } from "../changes/hardware.js";
import { tag } from "../changes/selection.js";
import { changeSite, clone, migrate, powerOff, removeVm, restart, shutDown, start } from "../changes/vms.js";
import { useSession } from "../data/session.js";
import { href } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { Alert, NeedsAdmin, State } from "../ui/indicators.jsx";
import { Tabs } from "../ui/layout.jsx";
import { vmLook } from "../ui/states.js";
import { Backups } from "./backups.jsx";
import { Load } from "./load.jsx";
import { Snapshots } from "./snapshots.jsx";
import { Summary } from "./summary.jsx";

/** @type {Record<string, {title: string, View: import("react").FC<{vm: Vm, status: Status}>}>} */
const TABS = {
    summary: { title: "Summary", View: Summary },
    screen: { title: "Screen", View: lazy(() => import("./screen.jsx")) },
    serial: { title: "Serial console", View: lazy(() => import("./serial.jsx")) },
    load: { title: "Load", View: Load },
    snapshots: { title: "Snapshots", View: Snapshots },
    backups: { title: "Backups", View: Backups },
};

/** @param {{vm: Vm, status: Status, tab: string}} props */
export function VmPage({ vm, status, tab }) {
    const { admin } = useSession();
    const current = Object.hasOwn(TABS, tab) ? tab : "summary";
    const { title, View } = TABS[current];
    const running = vm.state === "running";
    return (
        <>
            <section className="card with-tabs" aria-label={`VM ${vm.name}`}>
                <div className="row spread">
                    <div className="row">
                        <h2><a href={href(["vms"])}>VMs</a> / {vm.name}</h2>
                        <span role="status"><State {...vmLook(vm)} />{vm.node && ` on ${vm.node}`}</span>
                    </div>
                    <div className="row">
                        <ChangeButton change={vm.node ? shutDown(vm) : start(vm)} primary={!vm.node} />
                        <ChangeButton change={restart(vm)} disabled={!running} />
                        <ChangeButton change={migrate(vm, status)} disabled={!running} />
                        <ChangeButton change={changeSite(vm, status)} />
                        <ChangeButton change={resize(vm)} />
                        <ChangeButton change={clone(vm)} />
                        <ChangeButton change={tag([vm.name])} />
                        <ChangeButton change={powerOff(vm)} disabled={vm.state === "stopped" && vm.disabled} />
                        <ChangeButton change={removeVm(vm)} />
                    </div>
                </div>
                <Tabs label="VM" base={["vms", vm.name]} tabs={TABS} current={current} />
            </section>
            {vm.outage && <Alert tone="bad" title="Out of service">{vm.outage}</Alert>}
            {vm.degraded && <Alert tone="warning" title="Degraded">{vm.degraded}</Alert>}
            {admin || current === "summary"
                ? <Suspense><View vm={vm} status={status} /></Suspense>
                : <NeedsAdmin what={`the ${title.toLowerCase()}`} />}
        </>
    );
}
