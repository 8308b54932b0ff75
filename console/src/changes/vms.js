// Changes to a VM's existence, power state and location.
import { choicesOf, WAIT } from "./change.js";
import { IMAGE, isoField, SSH_KEY } from "./files.js";

/** @import { Change } from "./change.js" */

/** @param {Status} status @returns {Change} */
export function createVm({ sites, node }) {
    const help = `Absolute path on ${node}`;
    return {
        verb: "Create VM", title: "Create VM", args: ["vm", "add"],
        fields: [
            { label: "Name", required: true },
            { label: "Home site", option: "--site", choices: choicesOf(sites) },
            { label: "Memory", option: "--memory", value: "2G", required: true, help: "With a unit, such as 512M or 4G" },
            { label: "CPUs", option: "--cpus", value: "1" },
            { label: "Disk size", option: "--disk-size", value: "20G", help: "Leave empty to use the size of the image" },
            { label: "Guest OS", option: "--osinfo", list: "systems", help: "Such as debian11 or win2k22" },
            { label: "Network", option: "--network", list: "networks", none: "Use the bridge", replaces: ["--bridge"] },
            { label: "Network bridge", option: "--bridge", value: "br0", list: "bridges" },
            isoField("Installation ISO"),
            IMAGE,
            { ...isoField("Driver ISO"), advanced: true },
            { label: "Other ISO image", option: "--cdrom", help, advanced: true },
            { label: "Other disk image", option: "--image", replaces: ["--image"], help, advanced: true },
            { label: "Firmware", option: "--firmware", advanced: true,
                choices: [["", "Default"], ["bios", "BIOS"], ["uefi", "UEFI"], ["uefi-secure", "UEFI with Secure Boot"]] },
            { label: "Add a TPM 2.0 (requires UEFI)", option: "--tpm", flag: true, advanced: true },
            { label: "Storage", option: "--lun", list: "storage", none: "A new volume", replaces: ["--site"], advanced: true,
                help: "Existing storage also determines the home site" },
            { ...SSH_KEY, advanced: true },
        ],
    };
}

/** @param {Vm} vm @param {string} verb @param {string} command @param {string[]} options @returns {Change} */
function vmCommand({ name }, verb, command, ...options) {
    return { verb, title: `${verb} ${name}`, subject: name, args: ["vm", command, name, ...options] };
}

/** @param {Vm} vm */
export const start = vm => vmCommand(vm, "Start", "start");
/** @param {Vm} vm */
export const shutDown = vm => vmCommand(vm, "Shut down", "stop");
/** @param {Vm} vm */
export const restart = vm => vmCommand(vm, "Restart", "restart");
/** @param {Vm} vm */
export const powerOff = vm => ({ ...vmCommand(vm, "Power off", "stop", "--force"), destructive: true, overrides: true });
/** @param {Vm} vm */
export const removeVm = vm => ({
    ...vmCommand(vm, "Remove", "remove", `--confirm=${vm.name}`), destructive: true,
    fields: [{ label: "Also delete its disks and snapshots", option: "--delete-data", flag: true }],
});

/** @param {Vm} vm @returns {Change} */
export const clone = ({ name }) => ({
    verb: "Clone", title: `Clone ${name}`, subject: name, args: ["clone", name],
    fields: [
        { label: "Name of the copy", required: true }, SSH_KEY, { label: "Leave it stopped", option: "--no-start", flag: true },
    ],
});

/** @param {Vm} vm @param {Status} status @returns {Change} */
export function migrate(vm, { nodes }) {
    const hosts = nodes.filter(host => host.site === vm.site && host.name !== vm.node && host.roles.includes("compute"));
    return {
        ...vmCommand(vm, "Migrate", "migrate"),
        fields: [{
            label: "Destination", option: "--to", choices: [["", "Automatic"], ...choicesOf(hosts.map(host => host.name))],
            help: `Live migration from ${vm.node} within ${vm.site}. For the other site, use "Change site" on the VM's page.`,
        }],
    };
}

/** @param {Vm} vm @param {Status} status @returns {Change} */
export const changeSite = ({ name, home }, { sites }) => ({
    verb: "Change site", title: `Change the home site of ${name}`, subject: name, args: ["move", "vm", name, WAIT],
    fields: [
        { label: "New home site", option: "--to", choices: choicesOf(sites.filter(site => site !== home)) },
        { label: "Also move its LUN and all other VMs on it", option: "--with-lun", flag: true },
    ],
});
