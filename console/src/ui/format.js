// Values as text.

export const NONE = "–";
const decimal = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const dateTime = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** @param {number | null | undefined} mib */
export function size(mib) {
    if (mib == null) return NONE;
    const power = mib > 0 ? Math.min(2, Math.max(-1, Math.floor(Math.log2(mib) / 10))) : 0;
    return `${decimal.format(mib / 1024 ** power)} ${["KiB", "MiB", "GiB", "TiB"][power + 1]}`;
}

/** @param {number} number */
export const bytes = number => size(number / 2 ** 20);

/** @param {number | null | undefined} unixTime */
export const time = unixTime => (unixTime ? dateTime.format(unixTime * 1000) : NONE);

/** @param {number} seconds */
export const duration = seconds => (seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`);

/** @param {number} number @param {string} noun */
export const count = (number, noun) => `${decimal.format(number)} ${noun}${number === 1 ? "" : "s"}`;

/** @param {string} text */
export const capitalize = text => text.charAt(0).toUpperCase() + text.slice(1);

/** For display only; quoted so that it can be pasted into a shell. @param {string[]} args */
export function commandLine(args) {
    return ["twinsite", ...args].map(word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
        .join(" ");
}
