import { useState } from "react";

import { useQuery } from "../data/query.js";
import { useSession } from "../data/session.js";
import { useLocation } from "../data/shell.js";
import { SiteMap } from "../map/site-map.jsx";
import { commandLine, count } from "../ui/format.js";
import { Alert, State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Select } from "../ui/select.jsx";
import { byUrgency, fateLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

const VERBS = { stops: "stop", waits: "wait for storage", restarts: "restart", migrates: "migrate" };

/** @param {Prediction} prediction */
function affectedBy({ luns, vms }) {
    return [
        ...luns.map(lun => ({ ...lun, name: `LUN ${lun.lun}`, from: "", to: lun.promoted_on.join(", ") })),
        ...vms.map(vm => ({ ...vm, name: `VM ${vm.vm}` })),
    ].filter(each => each.fate !== "stays").map(each => ({ ...each, look: fateLook(each.fate) })).sort(byUrgency);
}

/** @param {Status} status */
function isDegraded({ nodes, luns }) {
    return nodes.some(node => node.state !== "online") ||
        luns.some(lun => lun.copies.some(copy => !copy.running || copy.state !== "up to date"));
}

/** @param {{prediction: Prediction, live: boolean}} props */
function Summary({ prediction, live }) {
    const effects = Object.entries(VERBS).flatMap(([fate, verb]) => {
        const { length } = prediction.vms.filter(vm => vm.fate === fate);
        return length > 0 ? `${count(length, "VM")} would ${verb}` : [];
    });
    const tone = affectedBy(prediction)[0]?.look.tone ?? (prediction.needs_go_live ? "warning" : "good");
    return (
        <Alert tone={tone} title={`Simulation: ${effects.join(", ") || "no VM would be interrupted"}`}>
            {live ? "Based on the current state. " : "Assumes a healthy cluster in which every VM runs on its usual host. "}
            {prediction.quorum_lost && "The remaining hosts would have no quorum. "}
            {prediction.needs_go_live && 'Any further failover requires an operator to run "twinsite go-live".'}
        </Alert>
    );
}

/** @param {{prediction: Prediction, args: string[]}} props */
function Effects({ prediction, args }) {
    return (
        <Card title="Effects">
            <Table noun="affected VMs or LUNs" rows={affectedBy(prediction)} columns={[
                { title: "Resource", value: row => row.name },
                { title: "Effect", value: row => row.look.label, cell: row => <State {...row.look} /> },
                { title: "From", value: row => row.from },
                { title: "To", value: row => row.to },
                { title: "Reason", value: row => row.reason },
            ]} />
            {prediction.remarks?.map(remark => <State key={remark} tone="info" label={remark} />)}
            <pre className="command">{commandLine(args)}</pre>
        </Card>
    );
}

/** @param {{status: Status}} props */
export function WhatIf({ status }) {
    const { admin } = useSession();
    const failures = [useLocation().options.fail ?? []].flat().filter(Boolean);
    const [stage, setStage] = useState("before");
    // Pacemaker's scheduler sees only one side of a partition, and assumes that fencing succeeds.
    // The model behind the other predictions assumes a healthy cluster.
    const degraded = isDegraded(status);
    const live = admin && failures.every(failure => (degraded ? /^(node:|site:|link$)/ : /^node:/).test(failure));
    const withheld = degraded && !live && failures.length > 0;
    const args = ["whatif", ...failures.map(failure => `--fail=${failure}`), ...(live ? ["--live"] : [])];
    const placement = JSON.stringify([status.nodes, status.vms, status.luns.map(lun => lun.copies)]);
    const answer = useQuery(failures.length > 0 && !withheld ? args : null, placement);
    const result = answer.error || withheld ? undefined : /** @type {Prediction | undefined} */ (answer.data);
    const prediction = result && { ...result, ...(stage === "after" && result.after_go_live) };
    const actions = (
        <>
            {result?.after_go_live &&
                <Select label="Show" value={stage} onChange={setStage}
                    choices={{ before: "Before go-live", after: "After go-live" }} />}
            <button disabled={failures.length === 0} onClick={() => cockpit.location.go(["whatif"])}>Clear selection</button>
        </>
    );
    return (
        <>
            <Card title="Failure simulation" actions={actions}>
                {prediction && <Summary prediction={prediction} live={live} />}
                {answer.error && <Alert tone="bad" title="The simulation failed">{answer.error}</Alert>}
                {withheld &&
                    <Alert tone="warning" title="No prediction">
                        A host or a replica is unavailable. From that state, an administrator can simulate
                        the failure of hosts, sites and the link.
                    </Alert>}
                {!prediction && !answer.error && !withheld &&
                    <Alert tone="info" title={answer.loading ? "Simulating…" : "Select sites, hosts, PDUs or the link"}>
                        The map then shows what would restart, move or stop if they failed. The cluster is not changed.
                    </Alert>}
                <SiteMap status={status} failures={failures} prediction={prediction} />
            </Card>
            {prediction && <Effects prediction={prediction} args={args} />}
        </>
    );
}
