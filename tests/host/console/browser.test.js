// The console in real Cockpit, with the real command on a CIB file. Run it through with-cockpit.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { after, before, describe, it } from "node:test";

import { Console, launch } from "./browser.js";
import { createCluster, inject, inRoot, reportPaths, restore, settle, startGuest } from "./cluster.js";
import { expectLines, typeOnScreen, typeOnSerial } from "./guest.js";

const VIEWS = { Overview: "No problems", "What if": "Select sites", VMs: "red/db", Storage: "red/db",
    Backups: "None recorded", Hosts: "Site rz2", History: "twinsite apply" };
let browser;
let ui;

const chip = (host, label) => ui.labelled(`Host ${host}`).getByTitle(label, { exact: true });
const isUnchanged = () => inRoot("cmp -s cib.xml healthy.xml && echo same || true") === "same\n";
const cases = [];
const test = (name, body) => cases.push([name, body]);

test("the overview shows placement, replication and capacity", async () => {
    await chip("rz1-a", "db: Running").waitFor();
    await ui.labelled("Replicating from rz1-a", ui.labelled("LUN red")).waitFor();
    await ui.labelled("Replicating from rz2-a", ui.labelled("LUN blue")).waitFor();
    await ui.sees("Connected", ui.labelled("Inter-site link"));
    await ui.sees("All VMs fit", ui.row("Site rz1"));
});

test("every view fits a narrow screen, and the theme follows Cockpit's", async () => {
    for (const [view, text] of Object.entries(VIEWS)) {
        await ui.open(view);
        await ui.sees(text);
        await ui.audit();
        await ui.screenshot(view.toLowerCase().replace(" ", "-"));
        await ui.narrow(() => ui.frame.waitForFunction(() => innerWidth < 400 &&
            [...document.querySelectorAll("html, main, .table")].every(box => box.scrollWidth <= box.clientWidth)));
    }
    await ui.page.evaluate(() => localStorage.setItem("shell:style", "dark"));
    await ui.frame.waitForFunction(() => getComputedStyle(document.body).colorScheme === "dark");
    await ui.open("VMs", "db");
    await ui.audit();
    await ui.page.evaluate(() => localStorage.removeItem("shell:style"));
});

test("a lost host, the recovery and a lost quorum appear without a reload", async () => {
    inject("--node-fail=rz1-b");
    await ui.sees("Lost, not fenced", ui.labelled("Host rz1-b"));
    await ui.sees("[cluster-waits]", ui.labelled("Findings"));
    await ui.screenshot("failure");
    settle();
    await chip("rz1-a", "erp: Running").waitFor();
    inRoot(`sed -i 's/have-quorum="1"/have-quorum="0"/' cib.xml`);
    await ui.sees("rz1-a has no quorum");
    await ui.sees("no contact with rz1-b");
});

test("a fabric's failure can be simulated, and a real one is shown with its paths", async () => {
    await ui.sees("Connected", ui.labelled("Fabric 2"));
    await ui.button("Fabric 2").click();
    await ui.sees("no VM would be interrupted");
    await ui.sees("Active paths to blue: 10.77.3.21 (fabric 1).");
    await ui.open("Overview");
    reportPaths("down");
    await ui.sees("[fabric-lost]", ui.labelled("Findings"));
    await ui.sees("Down", ui.labelled("Fabric 2"));
    await ui.screenshot("fabric");
    await ui.open("Storage");
    await ui.sees("Paths down", ui.row("blue"));
    assert.deepEqual(await ui.row("rz2-b").locator(".state").allInnerTexts(), ["Standby", "Down", "Active", "Down"]);
    await ui.screenshot("paths");
});

test("data are marked as stale when the cluster is unreachable or the command hangs", async () => {
    inRoot("rm cib.xml");
    await ui.sees("Stale data");
    await ui.sees("cannot connect to the cluster");
    assert.equal(await ui.frame.getByText("Healthy").count(), 0);
    await ui.audit();
    await ui.screenshot("stale");
    restore();
    await ui.sees("Healthy");
    const feed = inRoot("pgrep --oldest --exact twinsite").trim();
    inRoot('kill -STOP "$1"', [feed]);
    await ui.sees("has not responded");
    inRoot('kill -KILL "$1"', [feed]);
    await ui.sees("Healthy");
});

test("failures of a host, a site, a PDU and the link are simulated on the map", async () => {
    await ui.button("rz1-a").click();
    await chip("rz2-a", "db: Restarts").or(chip("rz2-b", "db: Restarts")).waitFor();
    await ui.sees("Fails over", ui.labelled("LUN red"));
    await ui.screenshot("what-if-host");
    for (const name of ["rz1", "pdu-rz1"]) {
        await ui.button("Clear selection").click();
        await ui.sees("Select sites");
        await ui.button(name).click();
        await ui.sees("6 VMs would stop");
        await ui.sees("Fails", ui.labelled("Host rz1-b"));
        await ui.frame.getByRole("combobox").selectOption("after");
        await ui.sees("6 VMs would restart");
        await ui.frame.getByRole("combobox").selectOption("before");
    }
    await ui.button("Clear selection").click();
    await ui.sees("Select sites");
    await ui.button("Inter-site link").press("Enter");
    await ui.sees("no VM would be interrupted");
    assert.equal(await ui.labelled("Not replicating").count(), 2);
    assert.ok(isUnchanged());
});

test("VMs can be searched and sorted", async () => {
    await ui.open("VMs");
    await ui.button("Memory").dblclick();
    const names = () => ui.labelled("VMs").getByRole("link").allInnerTexts();
    assert.deepEqual((await names()).slice(0, 2), ["db", "erp"]);
    await ui.labelled("Search VMs").fill("WEB rz2");
    assert.deepEqual(await names(), ["web2"]);
    await ui.open("web2");
    await ui.sees("Last backup");
    await ui.page.goBack();
    await ui.labelled("Select web2").waitFor();
    assert.deepEqual(await names(), ["web2"]);
});

test("selected VMs are tagged, found by the tag and shut down together", async () => {
    await ui.open("VMs");
    for (const name of ["web1", "web2", "wiki"]) await ui.labelled(`Select ${name}`).check();
    const scope = ui.labelled("Selection");
    await ui.change("Tag", { scope, values: { "Add tag": "<b>front</b>" } });
    await ui.labelled("Search VMs").fill("<b>front");
    await ui.sees("Select all 3");
    assert.equal(await ui.frame.locator("b").count(), 0);
    await ui.screenshot("selection");
    assert.equal(await ui.review("Shut down", { scope }), "twinsite vm stop web1 web2 wiki --yes");
    await ui.confirm("Shut down");
    settle();
    for (const name of ["web1", "web2", "wiki"]) await ui.sees("Stopped", ui.row(name));
});

test("a plan that has changed since its review does not run", async () => {
    await ui.open("Hosts");
    await ui.review("Drain", { scope: ui.row("rz1-b"), values: {} });
    inRoot("twinsite drain node rz1-a --yes");
    settle();
    const drained = inRoot("cat cib.xml");
    await ui.button("Drain", ui.dialog).click();
    await ui.button("Review the new plan").click();
    await ui.sees("the remaining nodes lose quorum", ui.dialog);
    assert.equal(inRoot("cat cib.xml"), drained);
    await ui.button("Cancel").click();
});

test("an upload arrives whole, and one that is refused or cancelled leaves nothing", async () => {
    const files = () => inRoot("ls -A /var/lib/cockpit-twinsite/uploads");
    const name = "<b>a $(touch ran) é.iso";
    const buffer = randomBytes(20_000_001);
    await ui.open("Storage");
    const input = ui.labelled("File: Upload a file");
    await input.setInputFiles({ name, mimeType: "application/octet-stream", buffer });
    await ui.sees("19.1 MiB", ui.row(name));
    assert.equal(inRoot("sha256sum </var/lib/cockpit-twinsite/uploads/*").split(" ")[0],
        createHash("sha256").update(buffer).digest("hex"));
    await input.setInputFiles({ name, mimeType: "application/octet-stream", buffer: Buffer.from("other") });
    await ui.sees("already exists");
    const sparse = `${process.env.CONSOLE_FILES}/sparse.iso`;
    inRoot("truncate --size=15T sparse.iso");
    await input.setInputFiles(sparse);
    await ui.sees("has room for only");
    inRoot("truncate --size=200M sparse.iso");
    await input.setInputFiles(sparse);
    await ui.sees(/^[1-9]\d?% of 200 MiB/);
    await ui.button("Cancel upload").click();
    inRoot('timeout 30 pidwait -f "uploads [r]eceive" || true');
    assert.equal(files(), `${name}\n`);
    await ui.button("Delete", ui.row(name)).click();
    await ui.button("Confirm deletion").click();
    await ui.sees("No files");
    assert.equal(files(), "");
});

test("a destructive change needs the name, and the keyboard is sufficient", async () => {
    await ui.open("VMs", "erp");
    await ui.sees("red/erp");
    await ui.screenshot("vm");
    assert.equal(await ui.review("Power off"), "twinsite vm stop erp --force --yes");
    await ui.dialog.getByLabel("to confirm").fill("db");
    assert.ok(await ui.button("Power off", ui.dialog).isDisabled());
    await ui.screenshot("destructive");
    await ui.page.keyboard.press("Enter");
    await ui.page.keyboard.press("Escape");
    await ui.dialog.waitFor({ state: "detached" });
    assert.ok(isUnchanged());
    await ui.page.keyboard.press("Enter"); // the focus is back on the button
    await ui.confirm("Power off", "erp");
    settle();
    await ui.sees("Stopped", ui.labelled("VM erp"));
    await ui.change("Start");
    settle();
    await ui.sees("Running on rz1-b");
});

test("a change shows its plan first, survives the session, and is recorded with its user", async () => {
    await ui.open("Hosts");
    assert.equal(await ui.review("Drain", { scope: ui.row("rz1-b"), values: {} }), "twinsite drain node rz1-b --wait=1800 --yes");
    await ui.sees("VM erp migrates from rz1-b to rz1-a", ui.dialog);
    assert.ok(await ui.dialog.getByText("vm_erp: migrate rz1-b -> rz1-a").isHidden());
    await ui.audit();
    await ui.screenshot("plan");
    inRoot("touch hold");
    await ui.button("Drain", ui.dialog).click();
    await ui.sees("It continues if you close this page");
    await ui.page.evaluate(() => window.cockpit.logout(true));
    await ui.page.waitForSelector("#login-user-input");
    await ui.page.close();
    ui = await Console.logIn(browser, "admin");
    await ui.sees("Drain rz1-b: Running");
    assert.ok(isUnchanged());
    inRoot("rm hold");
    await ui.sees("Drain rz1-b: Completed");
    settle();
    await ui.open("Hosts");
    await ui.sees("0 VMs", ui.row("rz1-b"));
    await ui.change("Undrain", { scope: ui.row("rz1-b") });
    await ui.sees("Online", ui.row("rz1-b"));
    await ui.open("History");
    await ui.labelled("Search events").fill("undrain");
    await ui.sees("admin as root");
});

test("a task that fails, is killed or is cancelled shows why", async () => {
    await ui.open("Hosts");
    const faults = [["rm cib.xml hold", "cannot connect to the cluster"],
        ['kill -KILL -- "-$(pgrep -f "task [r]un")"', "its outcome is unknown"]];
    for (const [fault, cause] of faults) {
        restore();
        await ui.review("Drain", { scope: ui.row("rz2-b"), values: {} });
        inRoot("touch hold");
        await ui.button("Drain", ui.dialog).click();
        await ui.sees("It continues");
        inRoot(fault);
        await ui.sees(cause, ui.dialog.getByRole("alert"));
        await ui.button("Close").click();
    }
    restore();
    await ui.review("Drain", { scope: ui.row("rz2-b"), values: {} });
    inRoot("touch hold");
    await ui.button("Drain", ui.dialog).click();
    await ui.button("Cancel task").click();
    await ui.sees("Cancelled", ui.dialog);
    await ui.button("Close").click();
    assert.ok(isUnchanged());
    await ui.frame.getByText("Recent tasks").click();
    await ui.sees("Interrupted", ui.labelled("tasks"));
    await ui.screenshot("tasks");
    await ui.frame.getByText("Recent tasks").click();
});

test("errors appear beside their fields, and names and messages stay text", async () => {
    const name = "<b>a</b> $(touch /files/ran)";
    await ui.open("VMs");
    await ui.button("Create VM").click();
    const refusal = async (label, value, text) => {
        await ui.labelled(label, ui.dialog).fill(value);
        await ui.button("Review").click();
        await ui.sees(text, ui.dialog.locator(".field", { has: ui.labelled(label) }).getByRole("alert"));
    };
    await refusal("Name", name, name);
    assert.equal(await ui.frame.locator("b").count(), 0);
    inRoot("test ! -e ran");
    await refusal("Name", "db", "db");
    await refusal("Memory", "much", /number/);
    await ui.audit();
    await ui.labelled("Name", ui.dialog).fill("--yes");
    await ui.button("Review").click();
    await ui.sees("Name must not start with a hyphen");
    await ui.screenshot("create");
    await ui.button("Cancel").click();
});

test("a real guest's consoles work in both directions and reconnect", async () => {
    startGuest();
    await ui.open("VMs", "db", "Serial console");
    await typeOnSerial(ui, "<b>text</b>");
    await expectLines(ui, 1);
    inRoot("virsh destroy db; virsh create db.xml");
    await typeOnSerial(ui, "again");
    await expectLines(ui, 1);
    await ui.screenshot("serial");
    await ui.open("Screen");
    await typeOnScreen(ui, "rz1-a");
    await ui.page.keyboard.press("Shift+Escape");
    await ui.frame.waitForSelector(".screen:not(:focus-within)");
    await ui.screenshot("screen");
    await ui.open("Serial console");
    await typeOnSerial(ui, "back");
    await expectLines(ui, 3);
    inRoot("virsh destroy db");
});

test("load graphs show the recorded hours, with gaps where there are none", async () => {
    inRoot(`mkdir -p /var/lib/twinsite/load
        for age in {0..8} {12..20}; do
            hour=$((EPOCHSECONDS / 3600 - age))
            printf 'hour %s\\n3600\\t%s\\t8\\tcpu\\tdb\\t\\n' $hour $((3600 + age % 7 * 1800)) \\
                >/var/lib/twinsite/load/$(printf %03d $((hour % 168)))
        done`);
    await ui.open("VMs", "db", "Load");
    await ui.frame.getByRole("combobox").selectOption("day");
    await ui.sees("peak 4.00 CPUs", ui.labelled("CPU"));
    await ui.sees("No measurements from rz1-b");
    assert.equal(await ui.labelled("CPU").locator(".line").count(), 2);
    inRoot(`mkdir -p /run/twinsite-load.minutes
        minute=$((EPOCHSECONDS / 60 - 5))
        { echo minute $minute; printf '60\\t%s\\t1\\t%s\\tdb\\t\\n' 30 cpu 1200 disk-requests 9000 disk-wait; } \\
            >/run/twinsite-load.minutes/$(printf %03d $((minute % 60)))`);
    await ui.frame.getByRole("combobox").selectOption("hour");
    await ui.sees("peak 7.5 ms", ui.labelled("Disk latency"));
    await ui.sees("peak 20/s", ui.labelled("Disk requests"));
    await ui.screenshot("load");
});

test("a plan that interrupts other VMs needs consent and the name", async () => {
    inRoot(`cibadmin --create --scope constraints --xml-text '<rsc_order id="order" first="vm_db" then="vm_erp"/>'`);
    await ui.open("VMs");
    await ui.review("Shut down", { scope: ui.row("db") });
    await ui.sees("This change cannot be made");
    await ui.labelled("Proceed even if VMs stop or restart").check();
    await ui.sees('Type "db" to confirm');
    await ui.sees("--allow-restarts --yes");
    await ui.button("Cancel").click();
});

test("a user without administrative access can only look", async () => {
    await ui.page.close();
    ui = await Console.logIn(browser, "viewer");
    await ui.sees("Read-only");
    await ui.button("rz1-b").click();
    await chip("rz1-a", "erp: Restarts").waitFor();
    await ui.open("Storage");
    await ui.sees("red/db");
    await ui.open("VMs", "db");
    await ui.sees("Running on rz1-a");
    assert.equal(await ui.frame.locator("main button:enabled").count(), 0);
    await ui.screenshot("viewer");
    const task = ["/usr/libexec/cockpit-twinsite/task", "start", "Stop", "vm", "stop", "db", "--yes"];
    assert.equal(await ui.spawn(task, "require"), "access-denied");
    assert.match(await ui.spawn(task), /Permission denied/);
    assert.match(await ui.spawn(["/usr/libexec/cockpit-twinsite/uploads", "receive", "a.iso", "1"]), /Permission denied/);
    assert.match(await ui.spawn(["/usr/bin/twinsite", "vm", "stop", "db", "--yes"]), /permission denied: run twinsite as root/);
    assert.ok(isUnchanged());
});

describe("web console", () => {
    before(async () => {
        createCluster();
        browser = await launch();
        ui = await Console.logIn(browser, "admin");
    });
    after(() => browser?.close());
    for (const [name, body] of cases) {
        it(name, async () => {
            try {
                restore();
                await ui.open("Overview");
                await ui.sees("Healthy");
                await body();
                assert.deepEqual(ui.errors.splice(0), []);
            } catch (error) {
                await ui.fail(error);
            }
        });
    }
});
