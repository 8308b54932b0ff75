import { useState } from "react";

import { backUp, restore } from "../changes/protection.js";
import { useQuery } from "../data/query.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { bytes, capitalize, time } from "../ui/format.js";
import { QueryState } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Table } from "../ui/table.jsx";

const LAST_STORE = "twinsite:backup-store";

/** @param {{vm: Vm, status: Status}} props */
export function Backups({ vm, status }) {
    const [store, setStore] = useState(sessionStorage.getItem(LAST_STORE) || status.backup_to);
    const [typed, setTyped] = useState(store);
    /** @type {import("../data/query.js").Answer<{backups: Backup[]}>} */
    const answer = useQuery(store ? ["restore", `vm:${vm.name}`, `--from=${store}`, "--list"] : null);
    const backups = [...answer.data?.backups ?? []].reverse();

    /** @param {import("react").SyntheticEvent} event */
    function apply(event) {
        event.preventDefault();
        sessionStorage.setItem(LAST_STORE, typed.trim());
        setStore(typed.trim());
    }

    return (
        <Card title="Backups" actions={<ChangeButton primary change={backUp(vm, typed.trim())} disabled={!typed.trim()} />}>
            <form className="row" onSubmit={apply}>
                <label className="row">
                    Location <input size={36} value={typed} onChange={event => setTyped(event.target.value)} onBlur={apply} />
                </label>
                <button>List backups</button>
                <small>A directory on {status.node}, or ssh://HOST/DIRECTORY</small>
            </form>
            <QueryState answer={answer} what="the backups" />
            {(backups.length > 0 || (answer.data && !answer.error)) &&
                <Table noun="backups" rows={backups} rowKey={row => String(row.backup)} columns={[
                    { title: "Number", value: row => row.backup },
                    { title: "Taken", value: row => row.taken, cell: row => time(row.taken) },
                    { title: "Consistency", value: row => capitalize(row.consistency) },
                    { title: "Disks", value: row => row.disks.map(disk => `${disk.name} (${bytes(disk.bytes)})`).join(", ") },
                ]} actions={row => <ChangeButton change={restore(vm, store, row)} />} />}
        </Card>
    );
}
