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
    await ui.review("Create VM", {
        values: { Name: VM, "Home site": "rz2", Memory: "64M", "Disk size": "32M", "Disk image": "/srv/echo.img" },
    });
    await ui.screenshot("lab-plan");
    await ui.confirm("Create VM", await ui.dialog.getByLabel("to confirm").count() ? VM : undefined);
    await ui.open(VM);
    await runningOn(ui);
    await ui.sees("br0", ui.labelled("Devices"));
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

async function protect(ui) {
    await ui.open("VMs", VM, "Snapshots");
    await ui.change("Take snapshot", { values: { "Snapshot name": "first" } });
    await ui.sees("Good", ui.row("first"));
    await ui.screenshot("lab-snapshots");
    await ui.change("Delete", { name: "first" });
    await ui.open("Backups");
    await ui.frame.getByLabel("Location").fill("/var/backups");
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
    await ui.open("VMs", VM, "Backups");
    await ui.frame.getByLabel("Location").fill("/var/backups");
    await ui.change("Power off", { name: VM });
    await ui.change("Restore", { values: {}, name: VM });
    await ui.change("Remove", { name: VM });
    await ui.sees(`There is no VM "${VM}"`);
    await ui.open("Storage");
    await ui.labelled("Used space").first().waitFor();
    await ui.sees("Unused", ui.row(`rz2/${VM}`));
    await ui.screenshot("lab-storage");
}

const browser = await launch();
try {
    const ui = await Console.logIn(browser, "admin", TIMEOUT_MS);
    for (const step of [create, typeAndMigrate, showLoad, refuseViewer, cutPower, protect, restoreAndRemove]) {
        if (SELECTED.length > 0 && !SELECTED.includes(step.name)) continue;
        const began = Date.now();
        await step(ui, browser).catch(error => ui.fail(error));
        console.log(`${VM} ${step.name}: passed in ${Math.round((Date.now() - began) / 1000)} s`);
    }
    assert.deepEqual(ui.errors, []);
} finally {
    await browser.close();
}
