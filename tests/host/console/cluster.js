// The cluster in the root of with-cockpit: a CIB file, on which Pacemaker's simulator acts.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** Memory in GiB and CPUs, by LUN and VM. */
const VMS = {
    red: { erp: [24, 8], db: [32, 8], web1: [4, 2], ldap1: [2, 1], git: [8, 4], wiki: [4, 2] },
    blue: { mail: [16, 4], files: [16, 4], web2: [4, 2], ldap2: [2, 1], crm: [12, 4], monitor: [8, 2] },
};

/** Runs a script in the root's /files, with `args` as its parameters. */
export function inRoot(script, args = [], input = "") {
    const enter = ["--target", process.env.CONSOLE_ROOT, "--mount", "--pid", "--uts", "--ipc", "--root", "--wd"];
    return execFileSync("nsenter", [...enter, "bash", "-ec", `cd /files; ${script}`, "bash", ...args], {
        input, encoding: "utf8", timeout: 300_000, maxBuffer: 2 ** 26,
        env: { PATH: "/usr/local/bin:/usr/sbin:/usr/bin", CIB_file: "/files/cib.xml", LANG: "C.UTF-8" },
    });
}

export const settle = (...events) => inRoot('crm_simulate -x cib.xml -S -O next.xml "$@"; mv next.xml cib.xml', events);
export const restore = () => inRoot("rm -f hold; cp healthy.xml next.xml; mv next.xml cib.xml");

/** Changes the status, without Pacemaker's reaction to it. */
export const inject = (...events) => inRoot('crm_simulate -x cib.xml -R -I next.xml "$@"; mv next.xml cib.xml', events);

function topology() {
    const text = readFileSync(new URL("../../../examples/two-sites.json", import.meta.url), "utf8");
    const example = { ...JSON.parse(text.replace(/^\/\/.*/gm, "")), vms: {} };
    let number = 10;
    for (const [name, lun] of Object.entries(example.luns)) {
        lun.volumes = { reserved: lun.volumes.reserved };
        for (const [vm, [gib, cpus]] of Object.entries(VMS[name])) {
            const nodes = { "rz1-a": `/dev/vg0/${name}_${vm}`, "rz2-a": `/dev/vg0/${name}_${vm}` };
            lun.volumes[vm] = { number: ++number, size_mib: gib * 16384, device: `/dev/drbd${number}`, nodes };
            example.vms[vm] = { home: lun.home, luns: [`${name}/${vm}`], memory_mib: gib * 1024, cpus };
        }
    }
    Object.assign(example.vms.db, { host: "rz1-a", config: "/files/db.xml" });
    example.vms.erp.host = "rz1-b";
    example.nodes["rz1-a"].pool = example.nodes["rz2-a"].pool = "vg0";
    delete example.luns.blue.address;
    example.luns.blue.target.portals = [3, 4].map(net => ({ "rz1-a": `10.77.${net}.11`, "rz2-a": `10.77.${net}.21` }));
    return example;
}

/** Reports the paths to the LUN "blue" from every host; those in the second fabric have `state`. */
export const reportPaths = state => inRoot(`cp cib.xml next.xml
    for node in rz{1,2}-{a,b}; do CIB_file=next.xml crm_attribute -N $node -l reboot -n twinsite-paths-blue -v "$1"; done
    mv next.xml cib.xml`, [`10.77.3.11=up 10.77.3.21=up 10.77.4.11=${state} 10.77.4.21=${state}`]);

export function createCluster() {
    inRoot("cat >db.xml", [], `<domain type="qemu">
        <name>db</name><memory unit="MiB">32</memory><os><type arch="x86_64">hvm</type></os>
        <devices>
            <disk type="file"><source file="/srv/echo.img"/><target dev="hda"/></disk>
            <serial type="pty"/><graphics type="vnc"><listen type="socket"/></graphics>
        </devices></domain>`);
    const nodes = Object.keys(topology().nodes).map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join("");
    inRoot(`cat >/etc/twinsite/topology.json
        cibadmin --empty | sed "s#<nodes/>#<nodes>$1</nodes>#" >cib.xml
        twinsite apply --yes`, [nodes], JSON.stringify(topology()));
    settle("--quorum=true", ...Object.keys(topology().nodes).map(name => `--node-up=${name}`));
    settle();
    reportPaths("up");
    inRoot(`for node in rz1-a rz2-a; do for lun in red blue; do
            crm_attribute -N $node -l reboot -n master-mirror_$lun -v 10000
        done; done
        sed -i 's/have-quorum="[a-z0-9]*"//; s/<cib /<cib have-quorum="1" /' cib.xml
        cp cib.xml healthy.xml`);
}

/** Runs the VM "db" under a real libvirt. */
export function startGuest() {
    inRoot(`printf '%s\\n' 'user = "root"' 'group = "root"' 'security_driver = "none"' 'cgroup_controllers = []' \\
            'namespaces = []' 'remember_owner = 0' 'stdio_handler = "file"' >/etc/libvirt/qemu.conf
        rm -f /usr/bin/qemu-system-i386 # libvirt would probe it
        libvirtd --daemon
        virsh create db.xml`);
}
