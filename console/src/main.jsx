import { memo, useMemo, useState } from "react";
import { createRoot } from "react-dom/client";

import { SessionContext } from "./data/session.js";
import { followTheme, useAdmin } from "./data/shell.js";
import { useTasks } from "./data/tasks.js";
import { ChangeDialog } from "./dialogs/change-dialog.jsx";
import { TaskDialog } from "./dialogs/task-dialog.jsx";
import { ErrorBoundary } from "./ui/error-boundary.jsx";
import { Page } from "./views/page.jsx";
import { RecentTasks } from "./views/recent-tasks.jsx";

import "./styles/theme.css";
import "./styles/layout.css";
import "./styles/controls.css";
import "./styles/indicators.css";
import "./styles/table.css";
import "./styles/map.css";
import "./styles/vm.css";

/** @import { Change } from "./changes/change.js" */

const MemoizedPage = memo(Page); // not rendered again for a task's progress

function Application() {
    const access = useAdmin();
    const admin = access === true;
    const { tasks, error } = useTasks(admin);
    const [change, propose] = useState(/** @type {Change | null} */ (null));
    const [started, setStarted] = useState(/** @type {{id: string, change: Change} | null} */ (null));
    const [taskId, openTask] = useState("");
    const finishedTasks = tasks.filter(task => task.state !== "running").map(task => task.id).join();
    const session = useMemo(() => ({ admin, finishedTasks, propose }), [admin, finishedTasks]);
    if (access === null) return null;
    return (
        <SessionContext.Provider value={session}>
            <MemoizedPage />
            <RecentTasks tasks={tasks} error={error} onOpen={openTask} />
            {admin && change &&
                <ChangeDialog change={change} onClose={() => propose(null)}
                    onStarted={(id, complete) => { propose(null); openTask(id); setStarted({ id, change: complete }); }} />}
            {admin && taskId &&
                <TaskDialog task={tasks.find(task => task.id === taskId)} error={error} onClose={() => openTask("")}
                    onReview={started?.id === taskId ? () => { openTask(""); propose(started.change); } : undefined} />}
        </SessionContext.Provider>
    );
}

followTheme();
const container = document.body.appendChild(document.createElement("div"));
container.id = "application";
createRoot(container).render(<ErrorBoundary><Application /></ErrorBoundary>);
