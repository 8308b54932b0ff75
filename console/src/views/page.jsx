// The header, the banners and the selected view.
import { incidentsOf } from "../changes/recovery.js";
import { useSession } from "../data/session.js";
import { useLocation } from "../data/shell.js";
import { useStatus } from "../data/status.js";
import { ChangeButton } from "../ui/change-button.jsx";
import { ErrorBoundary } from "../ui/error-boundary.jsx";
import { time } from "../ui/format.js";
import { Alert, State } from "../ui/indicators.jsx";
import { Tabs } from "../ui/layout.jsx";
import { verdictLook } from "../ui/states.js";
import { AllBackups } from "./backups.jsx";
import { History } from "./history.jsx";
import { Hosts } from "./hosts.jsx";
import { Overview } from "./overview.jsx";
import { Storage } from "./storage.jsx";
import { Vms } from "./vms.jsx";
import { WhatIf } from "./what-if.jsx";

/** @type {Record<string, {title: string, View: import("react").FC<{status: Status}>}>} */
const VIEWS = {
    overview: { title: "Overview", View: Overview },
    whatif: { title: "What if", View: WhatIf },
    vms: { title: "VMs", View: Vms },
    storage: { title: "Storage", View: Storage },
    backups: { title: "Backups", View: AllBackups },
    hosts: { title: "Hosts", View: Hosts },
    history: { title: "History", View: History },
};

/** @param {import("../data/status.js").Feed} props */
function Banner({ status, problem, confirmed }) {
    if (problem) {
        const title = status ? `Stale data: this page shows the state of ${time(confirmed)}` : "The cluster's state is unknown";
        return <Alert tone="bad" title={title}>{problem}{"\n"}Retrying. If this persists, log in to another host.</Alert>;
    }
    if (!status || status.quorate) return null;
    const lost = status.nodes.filter(host => ["OFFLINE", "UNCLEAN"].includes(host.state)).map(host => host.name);
    return (
        <Alert tone="bad" title={`${status.node} has no quorum`}>
            {lost.length > 0 && `It has no contact with ${lost.join(", ")}. `}This page shows only its side of the cluster.
        </Alert>
    );
}

/** @param {{status: Status}} props */
function Incidents({ status }) {
    return incidentsOf(status).map(({ title, text, change }) => (
        <section key={title} className={`incident ${change ? "bad" : "warning"}`} aria-label={title}>
            <div role="alert"><h2>{title}</h2><p>{text}</p></div>
            {change && <ChangeButton primary change={change} />}
        </section>
    ));
}

export function Page() {
    const { admin } = useSession();
    const feed = useStatus(admin);
    const { status, problem } = feed;
    const [wanted] = useLocation().path;
    const current = Object.hasOwn(VIEWS, wanted) ? wanted : "overview";
    const { View } = VIEWS[current];
    const verdict = verdictLook(status && !problem ? status.verdict : "unknown");
    return (
        <>
            <header className="masthead">
                <div className="row spread">
                    <div className="row">
                        <h1>{status?.cluster ?? "Cluster"}</h1>
                        <span className={`chip ${verdict.tone}`} role="status"><State {...verdict} /></span>
                    </div>
                    {status && !problem && <small>Live from {status.node}</small>}
                </div>
                <Tabs label="Views" base={[]} tabs={VIEWS} current={current} />
            </header>
            <Banner {...feed} />
            <main key={current} className={problem && status ? "stale" : ""}>
                {status && !problem && <Incidents status={status} />}
                {!admin && <Alert tone="info" title="Read-only: turn on administrative access to make changes" />}
                <ErrorBoundary>
                    {status ? <View status={status} /> : current === "history" && <History />}
                </ErrorBoundary>
                {!status && !problem && <p className="empty">Connecting to the cluster…</p>}
            </main>
        </>
    );
}
