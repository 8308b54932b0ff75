// A LUN on the site map: its replicas in the two sites, and the direction of replication.
import { size } from "../ui/format.js";
import { Icon } from "../ui/icon.jsx";
import { State } from "../ui/indicators.jsx";

/** @import { MirrorPicture, ReplicaPicture } from "./picture.js" */

/** @param {{lun: Lun, replicas: ReplicaPicture[]}} props */
function Replicas({ lun, replicas }) {
    return (
        <div className="stack">
            {replicas.map(({ node, promoted, look }) => (
                <div key={node} className={`replica row spread ${promoted ? "promoted" : ""}`}>
                    <span className="row">
                        <Icon name="lun" /><strong>{lun.name}</strong>
                        <small>{promoted ? "Primary" : "Replica"} on {node}{lun.size_mib ? `, ${size(lun.size_mib)}` : ""}</small>
                    </span>
                    {look && <State {...look} />}
                </div>
            ))}
        </div>
    );
}

/** @param {{mirror: MirrorPicture, partitioned: boolean}} props */
export function Mirror({ mirror: { lun, look, replicas, replicating, percent }, partitioned }) {
    const [left, right] = [0, 1].map(side => replicas.filter(replica => replica.side === side));
    const sources = replicating && !partitioned ? replicas.filter(replica => replica.promoted) : [];
    const heads = sources.map(source => (source.side === 0 ? "to-right" : "to-left")).join(" ");
    const label = heads ? `Replicating from ${sources.map(source => source.node).join(" and ")}` : "Not replicating";
    return (
        <div className="mirror" role="group" aria-label={`LUN ${lun.name}`}>
            <Replicas lun={lun} replicas={left} />
            <div className={`flow ${look.tone}`}>
                <State {...look} />
                <span className={`arrow ${heads || "broken"}`} role="img" aria-label={label} title={label} />
                {percent != null && <progress aria-label="Resync" value={percent} max={100} />}
            </div>
            <Replicas lun={lun} replicas={right} />
        </div>
    );
}
