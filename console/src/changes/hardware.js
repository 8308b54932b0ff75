// Changes to a VM's hardware.
import { NONE, size } from "../ui/format.js";
import { isoField } from "./files.js";

/** @import { Change, Field } from "./change.js" */

/** @param {Vm} vm @param {string} verb @param {Field[]} fields @param {string[]} options @returns {Change} */
function set({ name }, verb, fields, ...options) {
    return { verb, title: `${verb}: ${name}`, subject: name, args: ["vm", "set", name, ...options], fields };
}

/** @param {Vm} vm */
export const resize = vm => set(vm, "Resize", [
    { label: "Memory", option: "--memory", help: `Currently ${size(vm.memory_mib)}. Use a unit, such as 8G` },
    { label: "CPUs", option: "--cpus", help: `Currently ${vm.cpus ?? NONE}` },
    { label: "Maximum memory", option: "--max-memory", help: "The limit for changes without a restart", advanced: true },
    { label: "Maximum CPUs", option: "--max-cpus", advanced: true },
    { label: "Proceed even if failover capacity is lost", option: "--overcommit", flag: true, advanced: true },
]);

/** @param {Vm} vm */
export const addDisk = vm => set(vm, "Add disk", [
    { label: "Size or volume", option: "--add-disk", required: true, help: "Such as 40G, or an unused LUN/VOLUME" },
]);

/** @param {Vm} vm */
export const addInterface = vm => set(vm, "Add interface", [
    { label: "Network", option: "--add-nic", list: "networks", none: "None" },
    { label: "Network bridge", option: "--add-nic", list: "bridges", help: "Instead of a network" },
]);

/** @param {Vm} vm */
export const insertCd = vm => set(vm, "Insert CD", [
    isoField("ISO image"),
    { label: "Other ISO image", option: "--cdrom", advanced: true, help: "Absolute path on the host that you are logged in to" },
]);

/** @param {Vm} vm @param {string} drive */
export const ejectCd = (vm, drive) => set(vm, "Eject", [], `--eject=${drive}`);
/** @param {Vm} vm @param {string} volume */
export const detachDisk = (vm, volume) => ({ ...set(vm, "Detach", [], `--remove-disk=${volume}`), destructive: true });
/** @param {Vm} vm @param {string} mac */
export const detachInterface = (vm, mac) => set(vm, "Detach", [], `--remove-nic=${mac}`);
