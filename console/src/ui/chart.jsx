// A graph of one value over time.
import { useState } from "react";

import { NONE, time } from "./format.js";

/** @typedef {{time: number, value: number}} Point */

/** Splits the points where samples are missing. @param {Point[]} points @param {number} gap */
function segments(points, gap) {
    /** @type {Point[][]} */
    const all = [];
    points.forEach((point, index) => {
        if (index === 0 || point.time - points[index - 1].time > gap) all.push([]);
        all[all.length - 1].push(point);
    });
    return all;
}

/**
 * @param {object} props
 * @param {string} props.title
 * @param {Point[]} props.points oldest first
 * @param {{end: number, span: number, gap: number, label: string}} props.axis in seconds
 * @param {number | null} [props.limit] the configured maximum
 * @param {(value: number) => string} props.format
 */
export function Chart({ title, points, axis, limit, format }) {
    const [pointer, setPointer] = useState(/** @type {number | null} */ (null));
    const peak = Math.max(0, ...points.map(point => point.value));
    const top = Math.max(limit || 2 ** Math.ceil(Math.log2(peak || 1)), peak);
    const x = (/** @type {Point} */ point) => 100 - (100 * (axis.end - point.time)) / axis.span;
    const line = (/** @type {Point[]} */ part) => part.map(point => `${x(point)} ${100 - (100 * point.value) / top}`).join("L");
    const hovered = pointer === null ? null : [...points].sort((a, b) => Math.abs(x(a) - pointer) - Math.abs(x(b) - pointer))[0];
    const shown = hovered ?? points.at(-1);
    const summary = shown ? `peak ${format(peak)}` : "no samples yet";
    return (
        <figure className="chart" aria-label={title}>
            <figcaption className="row spread">
                <strong>{title}</strong>
                <span>{shown ? format(shown.value) : NONE} <small>({hovered ? time(hovered.time) : summary})</small></span>
            </figcaption>
            <small>{format(top)}</small>
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true" onPointerLeave={() => setPointer(null)}
                onPointerMove={event => setPointer((100 * event.nativeEvent.offsetX) / event.currentTarget.clientWidth)}>
                <path className="grid" d={`M0 0H100M0 50H100M0 100H100${hovered ? `M${x(hovered)} 0V100` : ""}`} />
                {segments(points, axis.gap).map(part => (
                    <g key={part[0].time}>
                        <path className="area" d={`M${line(part)}V100H${x(part[0])}z`} />
                        <path className="line" d={`M${line(part)}h0`} />
                    </g>
                ))}
            </svg>
            <small className="row spread"><span>{axis.label} ago</span><span>now</span></small>
        </figure>
    );
}
