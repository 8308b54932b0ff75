import { TaskProgress } from "../dialogs/task-dialog.jsx";
import { time } from "../ui/format.js";
import { State } from "../ui/indicators.jsx";
import { resultLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

/** The panel at the bottom of every view. @param {{tasks: Task[], error: string, onOpen: (id: string) => void}} props */
export function RecentTasks({ tasks, error, onOpen }) {
    if (error) return <div className="tasks"><State tone="unknown" label={`The state of the tasks is unknown: ${error}`} /></div>;
    if (tasks.length === 0) return null;
    const headlines = tasks.filter((task, index) => index === 0 || task.state === "running");
    return (
        <details className="tasks">
            <summary>
                <strong>Recent tasks</strong>
                <span role="status">
                    {headlines.map(({ id, title, state }) =>
                        <State key={id} tone={resultLook(state).tone} label={`${title}: ${resultLook(state).label}`} />)}
                </span>
            </summary>
            <Table noun="tasks" rows={tasks} rowKey={task => task.id} columns={[
                { title: "Task", value: task => task.title,
                    cell: task => <button className="link" onClick={() => onOpen(task.id)}>{task.title}</button> },
                { title: "State", value: task => task.state, cell: task => <State {...resultLook(task.state)} /> },
                { title: "Details", value: task => task.error,
                    cell: task => (task.state === "running" ? <TaskProgress task={task} /> : <small>{task.error}</small>) },
                { title: "User", value: task => task.user },
                { title: "Started", value: task => task.started, cell: task => <time>{time(task.started)}</time> },
            ]} />
        </details>
    );
}
