// The second page of a change: its plan, its command and the confirmation.
import { useEffect, useRef, useState } from "react";

import { useQuery } from "../data/query.js";
import { startTask } from "../data/tasks.js";
import { Findings } from "../ui/findings.jsx";
import { commandLine } from "../ui/format.js";
import { Alert, State } from "../ui/indicators.jsx";
import { Truncated } from "../ui/layout.jsx";
import { Input } from "./form.jsx";

const ALLOW_RESTARTS = "--allow-restarts";

/** @param {{plan: Plan}} props */
function PlanDetails({ plan }) {
    const { steps = [], messages = [], warnings = [], preflight = [], effects = [], details = [], findings } = plan;
    const checks = preflight.filter(check => check.verdict !== "ok").map(check => `${check.node}: ${check.text}`);
    const [risks, others] = [true, false].map(risk => effects.filter(effect => effect.risk === risk).map(effect => effect.text));
    const losses = (plan.luns ?? []).filter(lun => lun.loss).map(lun => `LUN ${lun.lun}: ${lun.loss}`);
    const folded = new Set(details);
    const notes = messages.filter(text => !folded.has(text));
    return (
        <>
            {[...warnings, ...checks].map((text, index) => <Alert key={index} tone="warning" title={text} />)}
            {losses.length > 0 && <Alert tone="warning" title="Data that would be lost">{losses.join("\n")}</Alert>}
            {risks.length > 0 && <Alert tone="warning" title="Interruptions and lost redundancy">{risks.join("\n")}</Alert>}
            <Findings findings={findings} />
            {notes.length > 0 && <pre className="whole">{notes.join("\n")}</pre>}
            {others.length > 0 &&
                <div role="group" aria-label="Effects">
                    <Truncated limit={8}>{others.map((text, index) => <p key={index}>{text}</p>)}</Truncated>
                </div>}
            {steps.length > 0 &&
                <ol className="steps" aria-label="Steps">
                    {steps.map((step, index) => (
                        <li key={index}>
                            {step.node && `${step.node}: `}{step.step}{" "}
                            {step.destructive && <State tone="bad" label="Destructive" />}
                            {step.state === "skipped" && <State tone="good" label="Already done" />}
                            {step.would.length > 0 &&
                                <details open={step.destructive}>
                                    <summary>Details</summary><pre tabIndex={0}>{step.would.join("\n")}</pre>
                                </details>}
                        </li>
                    ))}
                </ol>}
            {details.length > 0 &&
                <details><summary>Changes to the CIB</summary><pre tabIndex={0}>{details.join("\n")}</pre></details>}
        </>
    );
}

/**
 * @param {object} props
 * @param {import("../changes/change.js").Change & {subject: string}} props.change with all its arguments
 * @param {(plan: Partial<Plan>) => void} props.onPlan
 * @param {(id: string) => void} props.onStarted
 * @param {() => void} [props.onBack]
 * @param {() => void} props.onClose
 */
export function Review({ change, onPlan, onStarted, onBack, onClose }) {
    const [restarts, setRestarts] = useState("");
    const request = restarts ? [...change.args, ALLOW_RESTARTS] : change.args;
    /** @type {import("../data/query.js").Answer<Plan>} */
    const plan = useQuery([...request, "--dry-run"]);
    const [typed, setTyped] = useState("");
    const [launch, setLaunch] = useState({ busy: false, error: "" });
    const heading = useRef(/** @type {HTMLHeadingElement | null} */ (null));
    useEffect(() => heading.current?.focus(), []);
    useEffect(() => { if (plan.data) onPlan(plan.data); }, [plan.data, onPlan]);
    const { checks = [] } = change;
    const [verified, setVerified] = useState(checks.map(() => ""));
    const args = [...request, "--yes"];
    const steps = plan.error ? undefined : plan.data?.steps;
    const destructive = change.destructive || restarts || steps?.some(step => step.destructive);
    const ready = steps && !launch.busy && verified.every(Boolean) && (!destructive || typed === change.subject);

    /** @param {import("react").FormEvent} event */
    async function submit(event) {
        event.preventDefault();
        if (!ready) return;
        setLaunch({ busy: true, error: "" });
        const binding = change.overrides ? [] : [`--expect-plan=${plan.data?.plan}`];
        const { id, error = "" } = await startTask(change.title, [...args, ...binding]);
        if (id) onStarted(id);
        else setLaunch({ busy: false, error });
    }

    return (
        <form className="stack" onSubmit={submit}>
            <h3 ref={heading} tabIndex={-1}>Plan</h3>
            {plan.loading && <p role="status"><State tone="busy" label="Preparing the plan…" /></p>}
            {plan.error && <Alert tone="bad" title="This change cannot be made">{plan.error}</Alert>}
            {plan.data && <PlanDetails plan={plan.data} />}
            {steps?.length === 0 && <p>There is nothing to change.</p>}
            {(restarts || plan.error?.includes(ALLOW_RESTARTS)) &&
                <Input field={{ label: "Proceed even if VMs stop or restart", flag: true }} value={restarts}
                    onChange={setRestarts} />}
            <h3>Equivalent command</h3>
            <pre className="command">{commandLine(args)}</pre>
            {steps && checks.map((label, index) =>
                <Input key={label} field={{ label, flag: true }} value={verified[index]}
                    onChange={value => setVerified(verified.map((old, at) => (at === index ? value : old)))} />)}
            {steps && destructive &&
                <Input field={{ label: `Type "${change.subject}" to confirm` }} value={typed} onChange={setTyped} />}
            {launch.error && <Alert tone="bad" title="The start of the task was not confirmed">{launch.error}</Alert>}
            <footer className="row">
                <button className={destructive ? "primary danger" : "primary"} disabled={!ready}>{change.verb}</button>
                {onBack && <button type="button" disabled={launch.busy} onClick={onBack}>Back</button>}
                <button type="button" className="link" disabled={launch.busy} onClick={onClose}>Cancel</button>
            </footer>
        </form>
    );
}
