// Line icons on a 16 × 16 grid. Each tone has its own shape, so that no state depends on colour.

const CIRCLE = "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 1 0 0-13";
const PATHS = {
    good: `${CIRCLE}M5 8.2l2 2 4-4.2`,
    info: `${CIRCLE}M8 7.5V11M8 5v.1`,
    unknown: `${CIRCLE}M6.2 6.3C6.2 4 9.8 4 9.8 6.3 9.8 7.6 8 7.6 8 9M8 11.4v.1`,
    bad: "M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8H5.3l-3.8-3.8V5.3zM6 6l4 4M10 6l-4 4",
    warning: "M8 2l6.8 12H1.2zM8 6.5v3M8 11.8v.1",
    busy: "M2 7a6 6 0 0 1 11.5-1.5M14 2v4h-4M14 9a6 6 0 0 1-11.5 1.5M2 14v-4h4",
    off: `${CIRCLE}M5.2 8h5.6`,
    site: "M3 14.5v-13h10v13zM6 4.5h.5M9.5 4.5h.5M6 7.5h.5M9.5 7.5h.5M8 11v3.5",
    host: "M1.5 2.5h13V8h-13zM1.5 8v5.5h13V8M4.5 5.2h.1M4.5 10.8h.1",
    lun: "M2.5 4c0-3 11-3 11 0s-11 3-11 0v8c0 3 11 3 11 0V4M2.5 8c0 3 11 3 11 0",
    pdu: "M6 1.5V5M10 1.5V5M4 5h8v2a4 4 0 0 1-8 0zM8 11v3.5",
    link: "M1.5 8h13M4.5 5l-3 3 3 3M11.5 5l3 3-3 3",
    witness: "M1 8c3.5-6 10.5-6 14 0-3.5 6-10.5 6-14 0M8 6.5a1.5 1.5 0 1 0 0 3 1.5 1.5 0 1 0 0-3",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {{name: IconName}} props */
export function Icon({ name }) {
    return <svg className="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={PATHS[name]} /></svg>;
}
