// Changes to LUNs and volumes.
import { size } from "../ui/format.js";
import { choicesOf } from "./change.js";

/** @import { Change, Field } from "./change.js" */

/** @type {Field} */
const SIZE = { label: "Size", option: "--size", required: true, help: "With a unit, such as 40G" };

/** @param {Status} status @returns {Change} */
export const addLun = ({ sites }) => ({
    verb: "Add LUN", title: "Add LUN", args: ["lun", "add"],
    fields: [
        { label: "Name", required: true },
        { label: "Home site", option: "--home", choices: choicesOf(sites) },
        SIZE,
        { label: "IP address", option: "--ip", help: "The floating address of the iSCSI target; empty for multipath" },
        { label: "Second IP address", option: "--second-ip", help: "In a second storage network", advanced: true },
        { label: "Portals in fabric 1", option: "--portals", replaces: ["--ip", "--second-ip"], advanced: true,
            help: "Instead of an IP address: NODE=IP,NODE=IP. Default: those of an existing multipath LUN" },
        { label: "Portals in fabric 2", option: "--portals", advanced: true },
    ],
});

/** @param {Status} status @returns {Change} */
export const addDatastore = ({ sites }) => ({
    verb: "Add datastore", title: "Add datastore", args: ["lun", "add", "--datastore"],
    fields: [
        { label: "Name", required: true },
        { label: "Home site", option: "--home", choices: choicesOf(sites) },
        SIZE,
        { label: "IP address", option: "--ip", required: true, help: "The floating address of the NFS server" },
    ],
});

/** @param {Lun} lun @returns {Change} */
export const addVolume = ({ name }) => ({
    verb: "Add volume", title: `Add a volume to ${name}`, subject: name, args: ["volume", "add"],
    fields: [
        { label: "Name", prefix: `${name}/`, required: true },
        SIZE,
        { label: "Existing volume", option: "--name-first", help: "A name for it, if it has none yet", advanced: true },
    ],
});

/** @param {string} name @param {number | null} mib @returns {Change} */
export const growVolume = (name, mib) => ({
    verb: "Grow", title: `Grow ${name}`, subject: name, args: ["volume", "grow", name],
    fields: [{ ...SIZE, label: "New size", help: `Currently ${size(mib)}. Use a unit, such as 40G` }],
});

/** @param {Volume} volume @returns {Change} */
export const removeVolume = ({ name, lun }) => ({
    verb: "Remove", title: `Remove ${name}`, subject: name, destructive: true,
    args: [name === lun ? "lun" : "volume", "remove", name, `--confirm=${name}`],
    fields: [{ label: "Also delete its data", option: "--delete-data", flag: true }],
});
