// Snapshots and backups of a VM.

/** @import { Change, Field } from "./change.js" */

/** @type {Field} */
const NO_FREEZE = { label: "Do not freeze the guest's file systems", option: "--no-freeze", flag: true };

/** @param {Vm} vm @returns {Change} */
export const takeSnapshot = ({ name }) => ({
    verb: "Take snapshot", title: `Take a snapshot of ${name}`, subject: name, args: ["snapshot", "create", `vm:${name}`],
    fields: [{ label: "Snapshot name", help: "Default: the date and time" }, NO_FREEZE],
});

/** @param {Vm} vm @param {Snapshot} snapshot @returns {Change} */
export const rollBack = ({ name }, snapshot) => ({
    verb: "Roll back", title: `Roll back ${name} to ${snapshot.name}`, subject: name, destructive: true,
    args: ["snapshot", "rollback", snapshot.of, snapshot.name],
});

/** @param {Snapshot} snapshot @returns {Change} */
export const deleteSnapshot = ({ of, name }) => ({
    verb: "Delete", title: `Delete snapshot ${name}`, subject: name, destructive: true, args: ["snapshot", "remove", of, name],
});

/** @param {Vm} vm @param {string} store @returns {Change} */
export const backUp = ({ name }, store) => ({
    verb: "Back up", title: `Back up ${name}`, subject: name, args: ["backup", `vm:${name}`, `--to=${store}`],
    fields: [
        { label: "Bandwidth limit", option: "--bandwidth", help: "Per second, such as 50M. Default: none" },
        { label: "Read all data instead of the changes", option: "--full", flag: true },
        NO_FREEZE,
    ],
});

/** @param {Vm} vm @param {string} store @param {Backup} backup @returns {Change} */
export const restore = ({ name }, store, { backup, disks }) => ({
    verb: "Restore", title: `Restore ${name} from backup ${backup}`, subject: name, destructive: true,
    args: ["restore", `vm:${name}`, `--from=${store}`, `--backup=${backup}`],
    fields: disks.map(disk => ({
        label: `Destination of ${disk.name}`, option: "--to",
        help: "An unused LUN/VOLUME or a file. Leave all destinations empty to overwrite the disks of the stopped VM",
    })),
});

/** @param {string} name @param {string} store @param {Backup} backup @returns {Change} */
export const restoreDeleted = (name, store, { backup }) => ({
    verb: "Restore", title: `Restore the deleted VM ${name}`, subject: name,
    args: ["restore", `vm:${name}`, `--from=${store}`, `--backup=${backup}`],
    fields: [{ label: "Leave it stopped", option: "--no-start", flag: true }],
});

/** @param {string} name @param {string} store @param {Backup} backup @returns {Change} */
export const restoreAsNew = (name, store, { backup }) => ({
    verb: "Restore as new", title: `Restore backup ${backup} of ${name} as a new VM`, subject: name,
    args: ["restore", `vm:${name}`, `--from=${store}`, `--backup=${backup}`],
    fields: [{ label: "Name of the new VM", option: "--as", required: true }],
});

/** @param {string} name @param {string} store @param {Backup} backup @returns {Change} */
export const testRestore = (name, store, { backup }) => ({
    verb: "Test", title: `Test backup ${backup} of ${name}`, subject: name,
    args: ["restore", `vm:${name}`, `--from=${store}`, `--backup=${backup}`, "--test"],
});
