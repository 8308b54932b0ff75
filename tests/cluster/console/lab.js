// A VM's life in the web console, on a real cluster: lab/web-console up [--reuse] node tests/cluster/console/lab.js
// Further arguments, VM STEP..., repeat single steps.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

import { Console, launch } from "../../host/console/browser.js";
import { expectLines, typeOnScreen, typeOnSerial } from "../../host/console/guest.js";

const [VM = `web${Date.now() % 1000}`, ...SELECTED] = process.argv.slice(2);
const TIMEOUT_MS = 240_000;
const LAB = fileURLToPath(new URL("../../../lab/lab", import.meta.url));

const lab = (...args) => execFileSync(LAB, args, { encoding: "utf8", timeout: TIMEOUT_MS });
const otherHost = host => (host === "rz2-a" ? "rz2-b" : "rz2-a");

/** The host that the page shows, confirmed by libvirt. */
async function runningOn(ui, pattern = "rz") {
    const state = ui.labelled(`VM ${VM}`).getByRole("status").filter({ hasText: new RegExp(`^Running.* on ${pattern}`) });
    const host = (await state.textContent()).split(" ").at(-1);
    assert.equal(lab("exec", host, "virsh", "domstate", VM).trim(), "running");
    return host;
}

async function migrate(ui) {
    const destination = otherHost(await runningOn(ui));
    await ui.change("Migrate", { values: { Destination: destination } });
    return runningOn(ui, destination);
}

async function create(ui) {
    await ui.sees("Connected", ui.labelled("Inter-site link"));
    await ui.open("VMs");
    const file = (name, source) => ({
        name, upload: { name, mimeType: "application/octet-stream", buffer: Buffer.from(lab("exec", "rz1-a", source), "base64") },
    });
    await ui.review("Create VM", {
        values: {
            Name: VM, "Home site": "rz2", Memory: "64 MiB", "Disk size": "32M",
            "Upload an ISO image": file(`${VM}.iso`, "xorriso -as mkisofs -quiet /etc/hostname | base64"),
            "Upload a disk image": file(`${VM}.img`, "head -c 512 /srv/echo.img | base64"),
        },
    });
    await ui.screenshot("lab-plan");
    await ui.confirm("Create VM", await ui.dialog.getByLabel("to confirm").count() ? VM : undefined);
    await ui.open(VM);
    await runningOn(ui);
    await ui.sees("br0", ui.labelled("Devices"));
    await ui.sees(`${VM}`, ui.labelled("Devices").getByRole("row").filter({ hasText: "CD drive" }));
}

async function typeAndMigrate(ui) {
    await ui.open("VMs", VM, "Serial console");
    await typeOnSerial(ui, "before");
    await expectLines(ui, 1);
    const host = await migrate(ui);
    await typeOnSerial(ui, "after");
    await expectLines(ui, 2);
    await ui.open("Screen");
    await typeOnScreen(ui, host);
    await typeOnScreen(ui, await migrate(ui));
}

async function showLoad(ui) {
    await ui.open("VMs", VM, "Load");
    await ui.sees(/peak \d/, ui.labelled("CPU"));
    const host = await runningOn(ui);
    lab("exec", host, "twinsite balance --sample && sleep 2 && twinsite balance --sample");
    await ui.frame.getByRole("combobox").selectOption("hour");
    await ui.sees(/peak \d/, ui.labelled("Disk requests"));
}

async function refuseViewer(ui, browser) {
    const viewer = await Console.logIn(browser, "viewer", TIMEOUT_MS);
    await viewer.open("VMs", VM);
    assert.ok(await viewer.button("Power off").isDisabled());
    const stop = ["twinsite", "vm", "stop", VM, "--force", "--yes"];
    assert.equal(await viewer.spawn(stop, "require"), "access-denied");
    assert.match(await viewer.spawn(stop), /permission|root/i);
    await viewer.page.close();
    await ui.open("VMs", VM);
    await runningOn(ui);
}

async function openBackups(ui) {
    await ui.open("VMs", VM);
    await ui.labelled("VM").getByRole("link", { name: "Backups" }).click();
    await ui.frame.getByLabel("Location").fill("/var/backups");
}

async function protect(ui) {
    await ui.open("VMs", VM, "Snapshots");
    await ui.change("Take snapshot", { values: { "Snapshot name": "first" } });
    await ui.sees("Good", ui.row("first"));
    await ui.screenshot("lab-snapshots");
    await ui.change("Delete", { name: "first" });
    await openBackups(ui);
    await ui.change("Back up", { values: {} });
    await ui.button("Restore").waitFor();
    await ui.screenshot("lab-backups");
}

function reportDelay(victim, shown) {
    const lines = lab("exec", "rz1-a", "journalctl", "--output=short-unix", "--unit=pacemaker", "--lines=1000").split("\n");
    const lost = parseFloat(lines.findLast(line => line.includes(`${victim} state is now lost`)));
    console.log(`the failure was shown ${(shown - lost).toFixed(1)} s after Pacemaker logged it`);
}

async function cutPower(ui) {
    await ui.open("VMs", VM, "Serial console");
    const victim = await runningOn(ui);
    lab("power", victim, "off");
    try {
        await ui.frame.waitForFunction(
            host => !document.querySelector("main [role=status]").textContent.match(`^Running.* on ${host}`), victim,
            { polling: 100 });
        reportDelay(victim, Date.now() / 1000);
        await runningOn(ui, `(?!${victim})`);
        await typeOnSerial(ui, "restarted");
        await expectLines(ui, 1);
        await ui.open("Overview");
        await ui.sees("Offline", ui.labelled(`Host ${victim}`));
        await ui.screenshot("lab-failure");
    } finally {
        lab("power", victim, "on");
    }
    await ui.sees("Online", ui.labelled(`Host ${victim}`));
    await ui.sees("In sync", ui.labelled("LUN rz2"));
    lab("exec", "rz1-a", "crm_resource", "--wait");
    await ui.screenshot("lab-overview");
}

async function restoreAndRemove(ui) {
    await openBackups(ui);
    await ui.change("Power off", { name: VM });
    await ui.change("Restore", { values: {}, name: VM });
    await ui.change("Remove", { values: {}, name: VM });
    await ui.sees(`There is no VM "${VM}"`);
    await ui.open("Storage");
    await ui.labelled("Used space").first().waitFor();
    await ui.sees("Unused", ui.row(`rz2/${VM}`));
    await ui.screenshot("lab-storage");
}

async function restoreDeleted(ui) {
    await ui.open("Storage");
    await ui.change("Remove", { scope: ui.row(`rz2/${VM}`), values: { "Also delete its data": true }, name: `rz2/${VM}` });
    await ui.open("Backups");
    await ui.frame.getByLabel("Location").fill("/var/backups");
    await ui.button("List backups").click();
    const scope = ui.labelled("backups").getByRole("row").filter({ hasText: `${VM} Deleted` });
    await scope.waitFor();
    await ui.screenshot("lab-all-backups");
    await ui.review("Restore", { scope, values: {} });
    await ui.confirm("Restore", await ui.dialog.getByLabel("to confirm").count() ? VM : undefined);
    await ui.open("VMs", VM);
    await runningOn(ui);
}

async function clone(ui) {
    await ui.open("VMs", VM);
    await ui.review("Clone", { values: { "Name of the copy": `${VM}b` } });
    await ui.confirm("Clone", await ui.dialog.getByLabel("to confirm").count() ? VM : undefined);
    await ui.open("VMs");
    await ui.sees("Running", ui.row(`${VM}b`));
}

/** Only guests with an agent have addresses, such as the quick start's in a lab that is reused. */
async function findByAddress(ui) {
    await ui.open("VMs");
    await ui.sees(/MiB resident/, ui.row(VM));
    const { vms } = JSON.parse(lab("exec", "rz1-a", "twinsite --json vm list --guests"));
    for (const { name, addresses } of vms.filter(vm => vm.addresses?.length)) {
        await ui.labelled("Search VMs").fill(addresses[0]);
        await ui.sees(addresses[0], ui.row(name));
        assert.deepEqual(await ui.labelled("VMs").getByRole("link").allInnerTexts(), [name]);
        await ui.screenshot("lab-address");
        console.log(`${name} was found by ${addresses[0]}`);
    }
    await ui.labelled("Search VMs").fill("");
}

/** These guests ignore the power button. */
async function stopAll(ui) {
    await ui.open("VMs");
    await ui.frame.getByLabel(/^Select all/).check();
    const count = await ui.labelled("VMs").getByRole("link").count();
    await ui.review("Power off", { scope: ui.labelled("Selection") });
    await ui.screenshot("lab-bulk");
    await ui.confirm("Power off", `${count} VMs`);
    for (const host of ["rz1-a", "rz1-b", "rz2-a", "rz2-b"]) assert.equal(lab("exec", host, "virsh list --name").trim(), "");
    console.log(`${count} VMs were stopped`);
    await ui.change("Start", { scope: ui.row(VM) });
}

async function failOver(ui) {
    await ui.open("Overview");
    const scope = ui.labelled("Site rz2 is unreachable");
    await scope.waitFor();
    await ui.screenshot("lab-site-lost");
    await ui.review("Fail over", { scope });
    await ui.sees("If any of them is still running", ui.dialog);
    await ui.dialog.getByLabel("to confirm").fill("rz2");
    assert.ok(await ui.button("Fail over", ui.dialog).isDisabled());
    await ui.screenshot("lab-fail-over");
    await ui.confirm("Fail over", "rz2");
    await ui.labelled("Site rz2 is down").waitFor();
    await ui.open("VMs", VM);
    await runningOn(ui, "rz1");
}

async function loseSite(ui) {
    lab("cut");
    for (const host of ["rz2-a", "rz2-b"]) lab("power", host, "off");
    try {
        await failOver(ui);
    } finally {
        lab("join");
        for (const host of ["rz2-a", "rz2-b"]) lab("power", host, "on");
    }
    await ui.open("Overview");
    await ui.sees("4 of 4");
    await ui.sees("In sync", ui.labelled("LUN rz2"));
}

/** The replica in rz1 is written by force while the VM runs in rz2. */
async function splitBrain(ui) {
    const { volumes } = JSON.parse(lab("exec", "rz1-a", "twinsite --json volume list"));
    const devices = volumes.filter(volume => volume.lun === "rz2").map(volume => volume.device);
    const fencing = policy => devices.map(device => `drbdsetup disk-options ${device} --fencing=${policy}`).join(" && ");
    await ui.open("VMs", VM);
    await runningOn(ui, "rz2");
    lab("exec", "rz1-a", "timeout 200 sh -c 'until drbdadm role rz2 | grep Secondary/Primary; do sleep 1; done'");
    lab("exec", "rz1-a", `drbdadm disconnect rz2 && ${fencing("dont-care")} && drbdadm primary --force rz2 &&
        dd if=/dev/urandom of=${devices.at(-1)} bs=1M count=2 seek=8 oflag=direct &&
        drbdadm secondary rz2 && drbdadm adjust rz2`);
    await ui.open("Overview");
    const scope = ui.labelled("LUN rz2 has a split brain");
    await scope.waitFor();
    await ui.screenshot("lab-split-brain");
    await ui.review("Resolve", { scope, values: { "Site whose data are kept": "rz2" } });
    await ui.sees("data lost", ui.dialog);
    await ui.screenshot("lab-resolve");
    await ui.confirm("Resolve", "rz2");
    await scope.waitFor({ state: "detached" });
    await ui.sees("In sync", ui.labelled("LUN rz2"));
}

const browser = await launch();
try {
    const ui = await Console.logIn(browser, "admin", TIMEOUT_MS);
    const steps = [create, typeAndMigrate, showLoad, refuseViewer, cutPower, protect, restoreAndRemove, restoreDeleted, clone,
        findByAddress, stopAll, splitBrain, loseSite];
    for (const step of steps) {
        if (SELECTED.length > 0 && !SELECTED.includes(step.name)) continue;
        const began = Date.now();
        await step(ui, browser).catch(error => ui.fail(error));
        console.log(`${VM} ${step.name}: passed in ${Math.round((Date.now() - began) / 1000)} s`);
    }
    assert.deepEqual(ui.errors, []);
} finally {
    await browser.close();
}
