import { useEffect, useState } from "react";

import { listUploads, removeUpload } from "../data/uploads.js";
import { bytes } from "../ui/format.js";
import { Alert } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { Table } from "../ui/table.jsx";
import { UploadButton } from "../ui/upload-button.jsx";

/** For users with administrative access. @param {{host: string}} props */
export function Uploads({ host }) {
    const [files, setFiles] = useState(/** @type {import("../data/uploads.js").Upload[] | null} */ (null));
    const [error, setError] = useState("");
    const [doomed, setDoomed] = useState("");
    const [changes, setChanges] = useState(0);
    const reload = () => setChanges(count => count + 1);
    useEffect(() => {
        listUploads().then(found => { setFiles(found); setError(""); }, problem => setError(problem.message));
    }, [changes]);
    return (
        <Card title="Uploaded files" actions={<UploadButton label="Upload a file" onDone={reload} />}>
            <small>ISO images, disk images and SSH public keys on {host}. VMs use their own copies.</small>
            {error && <Alert tone="bad" title={error} />}
            {files &&
                <Table noun="files" rows={files} rowKey={file => file.name} columns={[
                    { title: "Name", value: file => file.name },
                    { title: "Size", value: file => file.bytes, cell: file => bytes(file.bytes) },
                ]} actions={({ name }) => (
                    <button className={name === doomed ? "primary danger" : "danger"} onBlur={() => setDoomed("")}
                        onClick={() => (name === doomed
                            ? removeUpload(name).then(reload, problem => setError(problem.message))
                            : setDoomed(name))}>
                        {name === doomed ? "Confirm deletion" : "Delete"}
                    </button>
                )} />}
        </Card>
    );
}
