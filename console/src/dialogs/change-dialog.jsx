import { useState } from "react";

import { argumentsOf, initialValues } from "../changes/change.js";
import { Dialog } from "../ui/layout.jsx";
import { Form } from "./form.jsx";
import { Review } from "./review.jsx";

/**
 * Leads from the form through the plan to a task.
 * @param {{change: import("../changes/change.js").Change, onStarted: (id: string) => void, onClose: () => void}} props
 */
export function ChangeDialog({ change, onStarted, onClose }) {
    const [values, setValues] = useState(initialValues(change));
    const [editing, setEditing] = useState(values.length > 0);
    const subject = change.subject ?? values[0].trim();
    const title = change.subject || editing ? change.title : `${change.title} ${subject}`;
    return (
        <Dialog title={title} onClose={onClose}>
            {editing
                ? <Form change={change} initial={values} onClose={onClose}
                    onSubmit={entered => { setValues(entered); setEditing(false); }} />
                : <Review change={{ ...change, title, subject, args: argumentsOf(change, values) }} onStarted={onStarted}
                    onBack={values.length > 0 ? () => setEditing(true) : undefined} onClose={onClose} />}
        </Dialog>
    );
}
