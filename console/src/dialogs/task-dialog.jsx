// The progress and result of a task.
import { useState } from "react";

import { cancelTask } from "../data/tasks.js";
import { Findings } from "../ui/findings.jsx";
import { bytes, commandLine, duration, time } from "../ui/format.js";
import { Alert } from "../ui/indicators.jsx";
import { Dialog } from "../ui/layout.jsx";
import { resultLook } from "../ui/states.js";

/** @param {TaskEvent} event */
const describe = ({ node, step, activity, message, warning }) =>
    [node, step, activity, message, warning].filter(Boolean).join(": ");

/** @param {{task: Task}} props */
export function TaskProgress({ task: { transfer, events } }) {
    const left = transfer?.seconds_left ? `, ${duration(transfer.seconds_left)} left` : "";
    const text = transfer
        ? `${transfer.transfer}: ${bytes(transfer.done_bytes)}, ${bytes(transfer.bytes_per_second)}/s${left}`
        : describe(events.at(-1) ?? { activity: "Planning" }).split("\n")[0];
    return (
        <span className="usage busy">
            {transfer?.total_bytes ? <progress aria-label="Progress" value={transfer.done_bytes / transfer.total_bytes} /> : null}
            <small>{text}</small>
        </span>
    );
}

/** @param {{task: Task}} props */
function TaskDetails({ task }) {
    const { tone, label } = resultLook(task.state);
    const running = task.state === "running";
    return (
        <>
            <Alert tone={tone} title={label}>{running ? <TaskProgress task={task} /> : task.error}</Alert>
            <Findings findings={task.findings} />
            {task.events.length > 0 && <pre className="log" tabIndex={0}>{task.events.map(describe).join("\n")}</pre>}
            <pre className="command">{commandLine(task.args)}</pre>
            <small>
                Started by {task.user}, {time(task.started)}. {running && "It continues if you close this page or log out."}
            </small>
        </>
    );
}

/** @param {{task?: Task, error: string, onReview?: () => void, onClose: () => void}} props */
export function TaskDialog({ task, error, onReview, onClose }) {
    const [refusal, setRefusal] = useState("");
    return (
        <Dialog title={task?.title ?? "Starting the task…"} onClose={onClose}>
            <div className="stack">
                {error && <Alert tone="bad" title="The task's current state is unknown">{error}</Alert>}
                {task && <TaskDetails task={task} />}
                {refusal && <Alert tone="warning" title="The task was not cancelled">{refusal}</Alert>}
                <footer className="row">
                    <button onClick={onClose}>Close</button>
                    {task?.code === "plan-changed" && onReview &&
                        <button className="primary" onClick={onReview}>Review the new plan</button>}
                    {task?.state === "running" &&
                        <button className="danger" onClick={() => cancelTask(task.id).then(setRefusal)}>Cancel task</button>}
                </footer>
            </div>
        </Dialog>
    );
}
