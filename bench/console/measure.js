// See ./run in this directory.
import { execFileSync } from "node:child_process";
import { copyFileSync, renameSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Console, launch } from "../../tests/host/console/browser.js";
import { createCluster, inRoot, restore } from "../../tests/host/console/cluster.js";

const FILES = process.env.CONSOLE_FILES;
const IDLE_S = 60;
const ON_HOST = /\((cockpit-\S+|twinsite|task|pacemaker-based)\)/;

const median = values => [...values].sort((a, b) => a - b)[values.length >> 1];
const spread = values => `median ${median(values).toFixed(0)} ms, maximum ${Math.max(...values).toFixed(0)} ms`;

/** Runs in the page. Resolves to the time at which `text` has been painted. */
function painted(text) {
    return new Promise(resolve => {
        const observer = new MutationObserver(check);
        function check() {
            if (!document.body.textContent.includes(text)) return;
            observer.disconnect();
            requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
        }
        observer.observe(document.body, { subtree: true, childList: true, characterData: true });
        check();
    });
}

/** In seconds, including children that have ended. */
async function cpuTimes(devtools) {
    const script = "cat /proc/[0-9]*/stat 2>/dev/null || true";
    const stats = FILES ? inRoot(script) : execFileSync("lab/lab", ["exec", "rz1-a", script], { encoding: "utf8" });
    const ticks = stats.split("\n").filter(line => ON_HOST.test(line)).flatMap(line => line.split(" ").slice(13, 17));
    const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
    return [ticks.reduce((sum, each) => sum + each / 100, 0), processInfo.reduce((sum, each) => sum + each.cpuTime, 0)];
}

async function idle(browser) {
    const devtools = await browser.newBrowserCDPSession();
    await sleep(20_000); // Cockpit preloads other pages after the login
    const before = await cpuTimes(devtools);
    await sleep(IDLE_S * 1000);
    const [host, client] = (await cpuTimes(devtools)).map((now, index) => ((100 * (now - before[index])) / IDLE_S).toFixed(1));
    console.log(`idle page: ${host}% of a core on the host, ${client}% in the browser`);
}

async function reaction(ui) {
    const delays = [];
    const commands = [];
    for (let round = 0; round < 7; round++) {
        inRoot("crm_simulate -x cib.xml -R -I next.xml --node-fail=rz1-b");
        const shown = ui.frame.evaluate(painted, "Lost, not fenced");
        await sleep(500 + 37 * round);
        const failed = Date.now();
        renameSync(`${FILES}/next.xml`, `${FILES}/cib.xml`);
        delays.push(await shown - failed);
        const began = Date.now();
        inRoot("twinsite status || true");
        commands.push(Date.now() - began);
        restore();
        await ui.sees("Healthy");
    }
    const ratio = (median(delays) / median(commands)).toFixed(1);
    console.log(`failure in the CIB until painted: ${spread(delays)} (${ratio} times "twinsite status")`);
}

async function rendering(ui) {
    for (const file of ["console/large_cluster.py", "site/at_home.py", "site/topologies.py"]) {
        copyFileSync(`bench/${file}`, `${FILES}/${basename(file)}`);
    }
    inRoot("python3 large_cluster.py; mv large.json /etc/twinsite/topology.json; mv large.xml cib.xml");
    await ui.page.addInitScript(() => {
        const { parse } = JSON;
        JSON.parse = (text, ...rest) => {
            if (text?.includes?.('"vm999"')) window.received ??= Date.now();
            return parse(text, ...rest);
        };
    });
    for (const [view, text] of [["Overview", "1000 of 1000"], ["VMs", "1–50 of 1000"]]) {
        await ui.open(view);
        const delays = [];
        for (let round = 0; round < 3; round++) {
            await Promise.all([ui.frame.waitForNavigation(), ui.frame.evaluate(() => location.reload())]);
            delays.push(await ui.frame.evaluate(painted, text) - await ui.frame.evaluate(() => window.received));
        }
        console.log(`${view} with 1,000 VMs, data until painted: ${spread(delays)}`);
        await ui.screenshot(`large-${view.toLowerCase()}`);
    }
}

const browser = await launch();
setTimeout(() => browser.close(), 900_000).unref();
try {
    if (FILES) createCluster();
    const ui = await Console.logIn(browser, "admin", 180_000);
    await idle(browser);
    if (FILES) {
        await reaction(ui);
        await rendering(ui);
    }
} finally {
    await browser.close();
}
