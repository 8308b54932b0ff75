// The paths to a LUN with fixed portals: a row for each host, and a column for each portal.
import { State } from "../ui/indicators.jsx";
import { Card } from "../ui/layout.jsx";
import { pathLook } from "../ui/states.js";
import { Table } from "../ui/table.jsx";

/** @import { Column } from "../ui/table.jsx" */

/** @param {{name: string, paths: StoragePath[]}} props */
export function Paths({ name, paths }) {
    const hosts = [...new Set(paths.map(path => path.host))];
    /** @type {Column<string>[]} */
    const portals = paths.filter(path => path.host === hosts[0]).map(({ node, fabric, ip }) => {
        /** @param {string} host */
        const look = host => pathLook(paths.find(path => path.host === host && path.ip === ip)?.state ?? "unknown");
        const title = `${node}, fabric ${fabric} (${ip})`;
        return { title, value: host => look(host).label, cell: host => <State {...look(host)} /> };
    });
    return (
        <Card title={`Paths to ${name}`}>
            <Table noun="paths" rows={hosts} rowKey={host => host}
                columns={[{ title: "Host", value: host => host }, ...portals]} />
        </Card>
    );
}
