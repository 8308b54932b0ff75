import { useState } from "react";

import { useQuery } from "../data/query.js";
import { useSession } from "../data/session.js";
import { NONE, time } from "../ui/format.js";
import { Alert, NeedsAdmin, QueryState, State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Select } from "../ui/select.jsx";
import { resultLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

const PERIODS = { "1h": "Last hour", "24h": "Last 24 hours", "7d": "Last 7 days", "30d": "Last 30 days" };
const KINDS = { "": "All", operation: "Operations", resource: "Resources", fencing: "Fencing", membership: "Membership" };

/** @type {import("../ui/table.jsx").Column<HistoryEvent>[]} */
const COLUMNS = [
    { title: "Time", value: event => event.time_ms, cell: event => <time>{time(event.time_ms / 1000)}</time> },
    { title: "Host", value: event => event.node },
    { title: "Event", value: event => `${event.text} ${event.error}`,
        cell: event => <><p>{event.text}</p><small>{event.error}</small></> },
    { title: "User", value: event => event.user },
    { title: "Result", value: event => resultLook(event.result).label,
        cell: event => (event.result ? <State {...resultLook(event.result)} /> : NONE) },
];

export function History() {
    const { admin } = useSession();
    const [period, setPeriod] = useState("24h");
    const [kind, setKind] = useState("");
    const [refreshes, setRefreshes] = useState(0);
    /** @type {import("../data/query.js").Answer<{events: HistoryEvent[], gaps: string[]}>} */
    const answer = useQuery(admin ? ["history", `--since=${period}`] : null, refreshes);
    const { events, gaps = [] } = answer.data ?? {};
    const actions = admin && (
        <>
            <Select label="Events" value={kind} choices={KINDS} onChange={setKind} />
            <Select label="Period" value={period} choices={PERIODS} onChange={setPeriod} />
            <button onClick={() => setRefreshes(refreshes + 1)}>Refresh</button>
        </>
    );
    return (
        <Card title="History" actions={actions}>
            {admin ? <QueryState answer={answer} what="the history" /> : <NeedsAdmin what="the history" />}
            {gaps.length > 0 && <Alert tone="warning" title="The history is incomplete">{gaps.join("\n")}</Alert>}
            {events &&
                <Table noun="events" columns={COLUMNS} search=""
                    rows={events.filter(event => !kind || event.kind === kind).reverse()} />}
        </Card>
    );
}
