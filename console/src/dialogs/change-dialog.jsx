import { useState } from "react";

import { argumentsOf, blame, initialValues } from "../changes/change.js";
import { Dialog } from "../ui/layout.jsx";
import { Form } from "./form.jsx";
import { Review } from "./review.jsx";

/** @import { Change, FieldError } from "../changes/change.js" */

/**
 * Leads from the form through the plan to a task. `onStarted` also gets the change with its arguments filled in.
 * @param {{change: Change, onStarted: (id: string, complete: Change) => void, onClose: () => void}} props
 */
export function ChangeDialog({ change, onStarted, onClose }) {
    const [values, setValues] = useState(initialValues(change));
    const [editing, setEditing] = useState(values.length > 0);
    const [refusal, setRefusal] = useState(/** @type {FieldError | null} */ (null));
    const subject = change.subject ?? values[0].trim();
    const title = change.subject || editing ? change.title : `${change.title} ${subject}`;
    const complete = { ...change, title, subject, args: argumentsOf(change, values), fields: [] };

    /** @param {Partial<Plan>} plan */
    function returnToField(plan) {
        const found = blame(change, values, plan);
        setRefusal(found);
        if (found) setEditing(true);
    }

    return (
        <Dialog title={title} onClose={onClose}>
            {editing
                ? <Form change={change} initial={values} refusal={refusal} onClose={onClose}
                    onSubmit={entered => { setValues(entered); setEditing(false); }} />
                : <Review change={complete} onPlan={returnToField} onStarted={id => onStarted(id, complete)}
                    onBack={values.length > 0 ? () => setEditing(true) : undefined} onClose={onClose} />}
        </Dialog>
    );
}
