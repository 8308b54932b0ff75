// Changes to a VM's existence, power state and location.
import { choicesOf, WAIT } from "./change.js";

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
            { label: "Network bridge", option: "--bridge", value: "br0" },
            { label: "Installation ISO", option: "--cdrom", help },
            { label: "Disk image", option: "--image", help: `Instead of an ISO. ${help}` },
            { label: "Driver ISO", option: "--cdrom", help, advanced: true },
            { label: "Guest OS", option: "--osinfo", help: "Such as debian11 or win2k22", advanced: true },
            { label: "Firmware", option: "--firmware", advanced: true,
                choices: [["", "Default"], ["bios", "BIOS"], ["uefi", "UEFI"], ["uefi-secure", "UEFI with Secure Boot"]] },
            { label: "Add a TPM 2.0 (requires UEFI)", option: "--tpm", flag: true, advanced: true },
            { label: "Storage", option: "--lun", replaces: ["--site"], advanced: true,
                help: "A datastore, or LUN/VOLUME, which also determines the home site. Default: a new volume" },
            { label: "SSH public key", option: "--ssh-key", help: `For cloud-init. ${help}`, advanced: true },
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
export const powerOff = vm => ({ ...vmCommand(vm, "Power off", "stop", "--force"), destructive: true });
/** @param {Vm} vm */
export const removeVm = vm => ({ ...vmCommand(vm, "Remove", "remove", `--confirm=${vm.name}`), destructive: true });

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
