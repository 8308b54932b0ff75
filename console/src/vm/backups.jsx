import { backUp, restore, restoreAsNew, testRestore } from "../changes/protection.js";
import { useQuery } from "../data/query.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { bytes, capitalize, time } from "../ui/format.js";
import { QueryState } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { useStore } from "../ui/store-form.jsx";
import { Table } from "../ui/table.jsx";

/** @type {import("../ui/table.jsx").Column<Backup>[]} */
export const BACKUP_COLUMNS = [
    { title: "Number", value: row => row.backup },
    { title: "Taken", value: row => row.taken, cell: row => time(row.taken) },
    { title: "Consistency", value: row => capitalize(row.consistency) },
    { title: "Disks", value: row => row.disks.map(disk => `${disk.name} (${bytes(disk.bytes)})`).join(", ") },
];

/** @param {{vm: Vm, status: Status}} props */
export function Backups({ vm, status }) {
    const { store, typed, form } = useStore(status);
    /** @type {import("../data/query.js").Answer<{backups: Backup[]}>} */
    const answer = useQuery(store ? ["restore", `vm:${vm.name}`, `--from=${store}`, "--list"] : null);
    const backups = [...answer.data?.backups ?? []].reverse();
    return (
        <Card title="Backups" actions={<ChangeButton primary change={backUp(vm, typed)} disabled={!typed} />}>
            {form}
            <QueryState answer={answer} what="the backups" />
            {(backups.length > 0 || (answer.data && !answer.error)) &&
                <Table noun="backups" rows={backups} rowKey={row => String(row.backup)} columns={BACKUP_COLUMNS} actions={row => (
                    <>
                        <ChangeButton change={testRestore(vm.name, store, row)} />
                        <ChangeButton change={restoreAsNew(vm.name, store, row)} />
                        <ChangeButton change={restore(vm, store, row)} />
                    </>
                )} />}
        </Card>
    );
}
