import { deleteSnapshot, rollBack, takeSnapshot } from "../changes/protection.js";
import { useQuery } from "../data/query.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { time } from "../ui/format.js";
import { QueryState, State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { snapshotLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

/** The command lists each volume separately. @param {Snapshot[]} parts @returns {Snapshot[]} */
function merge(parts) {
    return [...new Set(parts.map(part => part.name))].map(name => {
        const own = parts.filter(part => part.name === name);
        const list = (/** @type {"volume" | "node"} */ key) => [...new Set(own.map(part => part[key]))].join(", ");
        return { ...(own.find(part => part.state !== "good") ?? own[0]), volume: list("volume"), node: list("node") };
    }).sort((a, b) => b.taken - a.taken);
}

/** @param {{vm: Vm}} props */
export function Snapshots({ vm }) {
    /** @type {import("../data/query.js").Answer<{snapshots: Snapshot[]}>} */
    const answer = useQuery(["snapshot", "list", `vm:${vm.name}`]);
    const snapshots = merge(answer.data?.snapshots ?? []);
    return (
        <Card title="Snapshots" actions={<ChangeButton primary change={takeSnapshot(vm)} />}>
            <QueryState answer={answer} what="all snapshots" />
            {(snapshots.length > 0 || (answer.data && !answer.error)) &&
                <Table noun="snapshots" rows={snapshots} rowKey={row => row.name} columns={[
                    { title: "Name", value: row => row.name },
                    { title: "Taken", value: row => row.taken, cell: row => time(row.taken) },
                    { title: "State", value: row => row.state, cell: row => <State {...snapshotLook(row.state)} /> },
                    { title: "Volumes", value: row => row.volume },
                    { title: "Stored on", value: row => row.node },
                ]} actions={row => <><ChangeButton change={rollBack(vm, row)} /><ChangeButton change={deleteSnapshot(row)} /></>}
                />}
        </Card>
    );
}
