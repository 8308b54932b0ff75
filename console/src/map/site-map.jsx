// Both sites with their hosts, VMs and LUNs.
import { href } from "../data/shell.js";
import { Icon } from "../ui/icon.jsx";
import { State, Usage } from "../ui/indicators.jsx";
import { Truncated } from "../ui/layout.jsx";
import { fabricLook, linkLook, witnessLook } from "../ui/states.js";
import { Mirror } from "./mirror.jsx";
import { FAILS, pictureOf } from "./picture.js";

/** @import { Chip, HostPicture } from "./picture.js" */

/**
 * A component whose failure can be simulated. `failure` is a value of `whatif --fail`.
 * @param {{icon: import("../ui/icon.jsx").IconName, name: string, failure: string, failures: string[]}} props
 */
function FailureToggle({ icon, name, failure, failures }) {
    const selected = failures.includes(failure);
    const fail = selected ? failures.filter(each => each !== failure) : [...failures, failure];
    return (
        <button className="toggle" aria-pressed={selected} title={`Simulate a failure: ${name}`}
            onClick={() => cockpit.location.go(["whatif"], { fail })}>
            <Icon name={selected ? "bad" : icon} />{name}
        </button>
    );
}

/** @param {{chips: Chip[]}} props */
function Chips({ chips }) {
    return (
        <div className="chips">
            <Truncated limit={12}>
                {chips.map(({ name, look, departed }) => (
                    <a key={name} className={`chip ${look.tone} ${departed ? "departed" : ""}`} href={href(["vms", name])}
                        title={`${name}: ${look.label}`}>
                        {departed ? <s>{name}</s> : <State tone={look.tone} label={name} />}
                        <small className={look.tone === "good" ? "unseen" : ""}>{look.label}</small>
                    </a>
                ))}
            </Truncated>
        </div>
    );
}

/** @param {{picture: HostPicture, failures: string[]}} props */
function HostBox({ picture: { host, look, usedMib, chips }, failures }) {
    const compute = host.roles.includes("compute");
    return (
        <div className={`host ${look.tone}`} role="group" aria-label={`Host ${host.name}`}>
            <div className="row spread">
                <FailureToggle icon="host" name={host.name} failure={`node:${host.name}`} failures={failures} />
                <State {...look} />
            </div>
            {compute && <Usage captioned label="Memory" used={usedMib} total={host.usable_mib} />}
            {chips.length > 0 ? <Chips chips={chips} /> : <small>{compute ? "No VMs" : "Does not run VMs"}</small>}
        </div>
    );
}

/** @param {{luns: Lun[], failures: string[]}} props */
function Fabrics({ luns, failures }) {
    const paths = luns.flatMap(lun => (lun.disabled ? [] : lun.paths ?? []));
    return [...new Set(paths.map(path => path.fabric))].map(fabric => {
        const failure = `fabric:${fabric}`;
        return (
            <div key={fabric} role="group" aria-label={`Fabric ${fabric}`}>
                <FailureToggle icon="link" name={`Fabric ${fabric}`} failure={failure} failures={failures} />
                <State {...(failures.includes(failure) ? FAILS : fabricLook(paths.filter(path => path.fabric === fabric)))} />
            </div>
        );
    });
}

/** @param {{status: Status, failures?: string[], prediction?: Prediction}} props */
export function SiteMap({ status, failures = [], prediction }) {
    const { hosts, unplaced, mirrors } = pictureOf(status, prediction);
    const partitioned = failures.includes("link");
    const [first, ...others] = status.sites.map(site => {
        const idle = unplaced.filter(chip => chip.home === site);
        return (
            <div key={site} className="site" role="group" aria-label={`Site ${site}`}>
                <div className="row spread">
                    <h3><FailureToggle icon="site" name={site} failure={`site:${site}`} failures={failures} /></h3>
                    <small className="row">
                        {status.pdus.filter(pdu => pdu.site === site).map(({ name }) =>
                            <FailureToggle key={name} icon="pdu" name={name} failure={`pdu:${name}`} failures={failures} />)}
                    </small>
                </div>
                {hosts.filter(({ host }) => host.site === site).map(picture =>
                    <HostBox key={picture.host.name} picture={picture} failures={failures} />)}
                {idle.length > 0 && <Chips chips={idle} />}
            </div>
        );
    });
    return (
        <div className="map">
            <div className="sites">
                {first}
                <div className="between">
                    <div role="group" aria-label="Witness" title={status.witness}>
                        <strong className="row"><Icon name="witness" />Witness</strong>
                        <State {...witnessLook(status)} />
                    </div>
                    <div role="group" aria-label="Inter-site link">
                        <FailureToggle icon="link" name="Inter-site link" failure="link" failures={failures} />
                        <span className={`arrow ${partitioned || linkLook(status).tone === "bad" ? "broken" : ""}`} />
                        <State {...(partitioned ? FAILS : linkLook(status))} />
                    </div>
                    <Fabrics luns={status.luns} failures={failures} />
                </div>
                <div className="stack">{others}</div>
            </div>
            <Truncated limit={8}>
                {mirrors.map(mirror => <Mirror key={mirror.lun.name} mirror={mirror} partitioned={partitioned} />)}
            </Truncated>
        </div>
    );
}
