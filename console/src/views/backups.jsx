import { restoreAsNew, restoreDeleted, testRestore } from "../changes/protection.js";
import { useQuery } from "../data/query.js";
import { useSession } from "../data/session.js";
import { href } from "../data/shell.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { time } from "../ui/format.js";
import { NeedsAdmin, QueryState, State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { useStore } from "../ui/store-form.jsx";
import { Table } from "../ui/table.jsx";
import { BACKUP_COLUMNS } from "../vm/backups.jsx";

/** @param {Backup} backup */
const vmOf = ({ subject = "" }) => (subject.startsWith("vm:") ? subject.slice(3) : "");

/** @param {{status: Status}} props */
function Store({ status }) {
    const { store, form } = useStore(status);
    /** @type {import("../data/query.js").Answer<{backups: Backup[]}>} */
    const answer = useQuery(store ? ["restore", `--from=${store}`, "--list"] : null);
    const isDeleted = (/** @type {Backup} */ row) => vmOf(row) !== "" && !status.vms.some(vm => vm.name === vmOf(row));
    const name = (/** @type {Backup} */ row) => (isDeleted(row)
        ? <>{vmOf(row)} <State tone="off" label="Deleted" /></>
        : (vmOf(row) && <a href={href(["vms", vmOf(row), "backups"])}>{vmOf(row)}</a>) || row.subject);
    return (
        <>
            {form}
            <QueryState answer={answer} what="the backups" />
            {answer.data?.backups &&
                <Table noun="backups" rows={answer.data.backups} rowKey={row => row.subject ?? ""} search=""
                    columns={[{ title: "Of", value: row => row.subject, cell: name }, ...BACKUP_COLUMNS]}
                    actions={row => vmOf(row) && (
                        <>
                            <ChangeButton change={testRestore(vmOf(row), store, row)} />
                            <ChangeButton change={restoreAsNew(vmOf(row), store, row)} />
                            {isDeleted(row) && <ChangeButton change={restoreDeleted(vmOf(row), store, row)} />}
                        </>
                    )} />}
        </>
    );
}

/** @param {{status: Status}} props */
export function AllBackups({ status }) {
    const { admin } = useSession();
    return (
        <>
            <Card title="Newest backups">{admin ? <Store status={status} /> : <NeedsAdmin what="the backups" />}</Card>
            <Card title="Protection">
                <Table noun="VMs" rows={status.vms} rowKey={vm => vm.name} sortBy="Last backup" columns={[
                    { title: "VM", value: vm => vm.name, cell: vm => <a href={href(["vms", vm.name, "backups"])}>{vm.name}</a> },
                    { title: "Last backup", value: vm => vm.last_backup,
                        cell: vm => (vm.last_backup ? time(vm.last_backup) : <State tone="warning" label="None recorded" />) },
                    { title: "Last test restore", value: vm => vm.last_restore_test, cell: vm => time(vm.last_restore_test) },
                    { title: "Last off-site backup", value: vm => vm.last_offsite_backup,
                        cell: vm => time(vm.last_offsite_backup) },
                ]} />
            </Card>
        </>
    );
}
