import { State } from "./indicators.jsx";
import { Truncated } from "./layout.jsx";
import { verdictLook } from "./states.js";

/** @param {Finding} finding */
const kindOf = ({ severity, code }) => `${severity} ${code}`;

/**
 * Findings with their remedies. Those of one kind are collapsed, so that many symptoms do not hide their cause.
 * @param {{findings?: Finding[]}} props
 */
export function Findings({ findings: all = [] }) {
    const findings = all.filter(finding => !all.some(cause => cause.code === finding.caused_by));
    return [...new Set(findings.map(kindOf))].map(kind => {
        const group = findings.filter(finding => kindOf(finding) === kind);
        return (
            <div key={kind} className="finding">
                <State {...verdictLook(group[0].severity)} />
                <div>
                    <Truncated limit={group.length > 2 ? 1 : 2}>
                        {group.map(({ where, problem, remedy, code }, index) => (
                            <div key={index}>
                                <p><strong>{where}</strong>: {problem}</p>
                                <small>{remedy} <code>[{code}]</code></small>
                            </div>
                        ))}
                    </Truncated>
                </div>
            </div>
        );
    });
}
