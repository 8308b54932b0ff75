// Graphs of a VM's CPU, memory, disk and network use.
import { useEffect, useState } from "react";

import { query, useQuery } from "../data/query.js";
import { Chart } from "../ui/chart.jsx";
import { size } from "../ui/format.js";
import { Alert, QueryState } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Select } from "../ui/select.jsx";
import { ratesBetween } from "./rates.js";

const INTERVAL_MS = 5000;
/** @type {Record<string, {label: string, span: number, gap: number}>} */
const AXES = {
    live: { label: "5 minutes", span: 300, gap: 20 },
    hour: { label: "1 hour", span: 3600, gap: 180 },
    day: { label: "24 hours", span: 86_400, gap: 3600 },
    week: { label: "7 days", span: 604_800, gap: 3600 },
};

/** @param {string} name @param {boolean} enabled */
function useLiveLoad(name, enabled) {
    const [samples, setSamples] = useState(/** @type {LoadSample[]} */ ([]));
    const [error, setError] = useState("");
    useEffect(() => {
        if (!enabled) return undefined;
        const controller = new AbortController();
        let timer = 0;

        /** @param {LoadCounters} [before] */
        async function poll(before) {
            const answer = cockpit.hidden ? {} : await query(["vm", "load", name, "--now"], true, controller.signal);
            if (controller.signal.aborted) return;
            const now = answer.error ? undefined : /** @type {LoadCounters | undefined} */ (answer.data);
            const rates = before && now && ratesBetween(before, now);
            if (rates) setSamples(old => [...old.slice(-100), { ...rates, time: Date.now() / 1000 }]);
            setError(answer.error ?? "");
            timer = setTimeout(() => poll(now), now && !before ? 1000 : INTERVAL_MS);
        }

        poll();
        return () => {
            controller.abort();
            clearTimeout(timer);
        };
    }, [name, enabled]);
    return { samples, error: enabled ? error : "" };
}

/** @param {{vm: Vm}} props */
export function Load({ vm }) {
    const [period, setPeriod] = useState(vm.node ? "live" : "week");
    const isLive = period === "live";
    const live = useLiveLoad(vm.name, isLive && vm.node !== "");
    /** @type {import("../data/query.js").Answer<{hours: LoadSample[], minutes: LoadSample[], unreachable: string[]}>} */
    const history = useQuery(isLive ? null : ["vm", "load", vm.name, ...(period === "hour" ? ["--minutes"] : [])]);
    const { hours, minutes, unreachable = [] } = history.data ?? {};
    const recorded = hours ?? minutes;
    const axis = { ...AXES[period], end: Date.now() / 1000 };
    const samples = (isLive ? live.samples : recorded ?? []).filter(sample => sample.time >= axis.end - axis.span);
    const points = (/** @type {keyof LoadSample} */ key) =>
        samples.map(sample => ({ time: sample.time, value: sample[key] ?? NaN })).filter(point => Number.isFinite(point.value));
    const rate = (/** @type {number} */ mib) => `${size(mib)}/s`;
    const choices = { live: "Real time", hour: "Last hour", day: "Last 24 hours", week: "Last 7 days" };
    return (
        <Card title="Load" actions={<Select label="Period" value={period} choices={choices} onChange={setPeriod} />}>
            <QueryState answer={isLive ? live : history} what="the measurements" />
            {unreachable.length > 0 && <Alert tone="warning" title={`No measurements from ${unreachable.join(", ")}`} />}
            {recorded?.length === 0 &&
                <Alert tone="info" title="No load has been recorded">Enable twinsite-load.timer on every host.</Alert>}
            <div className="charts">
                <Chart title="CPU" axis={axis} points={points("cpus")} limit={vm.cpus} format={n => `${n.toFixed(2)} CPUs`} />
                <Chart title="Memory" axis={axis} points={points("memory_mib")} limit={vm.memory_mib} format={size} />
                <Chart title="Disk" axis={axis} points={points("disk_mib_s")} format={rate} />
                <Chart title="Network" axis={axis} points={points("network_mib_s")} format={rate} />
                {period === "hour" &&
                    <>
                        <Chart title="Disk latency" axis={axis} points={points("disk_latency_ms")}
                            format={n => `${n.toFixed(1)} ms`} />
                        <Chart title="Disk requests" axis={axis} points={points("disk_iops")} format={n => `${n.toFixed(0)}/s`} />
                    </>}
            </div>
        </Card>
    );
}
