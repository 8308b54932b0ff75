// Uses the web console in headless Chromium.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import axe from "axe-core";
import { chromium } from "playwright-core";

const WIDE = { width: 1440, height: 900 };
const NARROW = { width: 390, height: 1300 };

export function launch() {
    const candidates = ["chromium-headless-shell", "chromium"]
        .flatMap(name => process.env.PATH.split(":").map(directory => `${directory}/${name}`));
    return chromium.launch({
        executablePath: candidates.find(existsSync),
        args: ["--disable-gpu", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
    });
}

export class Console {
    /** Uncaught exceptions and violations of the content security policy. */
    errors = [];

    static async logIn(browser, user, timeout = 60_000) {
        const ui = new Console();
        ui.timeout = timeout;
        ui.page = await browser.newPage({ viewport: WIDE, reducedMotion: "reduce", locale: "en-US" });
        ui.page.setDefaultTimeout(timeout);
        ui.page.on("pageerror", error => error.stack?.includes("/twinsite/") && ui.errors.push(error.stack));
        ui.page.on("console", message => {
            const ours = message.location().url.includes("/twinsite/");
            if (ours && message.text().includes("Content Security Policy")) ui.errors.push(message.text());
        });
        await ui.page.goto(process.env.CONSOLE_URL);
        // As if the user had turned on administrative access in an earlier session. Cockpit then runs sudo at login.
        await ui.page.evaluate(name => localStorage.setItem(`superuser:${name}`, "any"), user);
        await ui.page.fill("#login-user-input", user);
        await ui.page.fill("#login-password-input", process.env.CONSOLE_PASSWORD);
        await ui.page.click("#login-button");
        await ui.attach();
        return ui;
    }

    async attach() {
        this.frame = await (await this.page.waitForSelector("iframe[name$='/twinsite'][data-loaded]")).contentFrame();
        this.dialog = this.frame.getByRole("dialog");
        await this.sees("Live from");
    }

    button(name, scope = this.frame) {
        return scope.getByRole("button", { name, exact: true });
    }

    labelled(name, scope = this.frame) {
        return scope.getByLabel(name, { exact: true });
    }

    row(name) {
        return this.frame.getByRole("row").filter({ has: this.frame.getByText(name, { exact: true }) });
    }

    async sees(text, scope = this.frame) {
        await scope.getByText(text).first().waitFor();
    }

    /** Follows links, starting with a view's tab. */
    async open(...names) {
        for (const name of names) await this.frame.getByRole("link", { name, exact: true }).first().click();
    }

    /** Opens a change, fills in its form if it has one, and waits for the plan. Returns the equivalent command. */
    async review(verb, { scope, values } = {}) {
        await this.button(verb, scope).click();
        for (const [label, value] of Object.entries(values ?? {})) {
            if (value.upload) {
                await this.labelled(`File: ${label}`, this.dialog).first().setInputFiles(value.upload);
                await this.dialog.locator("option:checked", { hasText: value.name }).first().waitFor({ state: "attached" });
                continue;
            }
            const input = this.labelled(label, this.dialog);
            if (value === true) await input.check();
            else if (await input.evaluate(element => element.tagName) === "SELECT") await input.selectOption(value);
            else await input.fill(value);
        }
        if (values) await this.button("Review").click();
        const command = await this.dialog.locator(".command").innerText();
        await this.dialog.getByText("Preparing the plan").waitFor({ state: "detached" });
        return command;
    }

    /** Runs the reviewed change, and expects it to succeed. */
    async confirm(verb, name) {
        assert.deepEqual(await this.dialog.getByRole("alert").allInnerTexts(), []);
        for (const check of await this.dialog.getByLabel(/^I have /).all()) await check.check();
        if (name) await this.dialog.getByLabel("to confirm").fill(name);
        await this.button(verb, this.dialog).click();
        const result = await this.dialog.locator(".alert strong", { hasText: /^(Completed|Failed|Interrupted)/ }).innerText();
        assert.equal(result, "Completed", await this.dialog.innerText());
        await this.button("Close").click();
    }

    async change(verb, options = {}) {
        await this.review(verb, options);
        await this.confirm(verb, options.name);
    }

    /** Runs a program with the session's privileges, as a user could in Cockpit's terminal. */
    spawn(argv, superuser) {
        return this.frame.evaluate(([words, mode]) => new Promise(resolve => {
            window.cockpit.spawn(words, { superuser: mode, err: "message" })
                .then(() => resolve("succeeded"), error => resolve(error.problem ?? error.message));
        }), [argv, superuser]);
    }

    /** Saves the view in light, dark and narrow form if TWINSITE_SCREENSHOTS names a directory. */
    async screenshot(name) {
        const directory = process.env.TWINSITE_SCREENSHOTS;
        if (!directory) return;
        await this.page.mouse.move(300, 0);
        for (const [form, colorScheme, size] of [["narrow", "light", NARROW], ["dark", "dark", WIDE], ["light", "light", WIDE]]) {
            await this.page.emulateMedia({ colorScheme });
            await this.page.setViewportSize(size);
            await sleep(400);
            await this.page.screenshot({ path: `${directory}/${name}-${form}.png` });
        }
    }

    /** Expects no serious or critical finding of axe-core. */
    async audit() {
        await this.frame.evaluate(axe.source);
        const { violations } = await this.frame.evaluate(() => window.axe.run({ resultTypes: ["violations"] }));
        const serious = violations.filter(({ impact }) => ["serious", "critical"].includes(impact));
        assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`), []);
    }

    /** Runs `body` on a phone's screen. */
    async narrow(body) {
        await this.page.setViewportSize(NARROW);
        await body();
        await this.page.setViewportSize(WIDE);
    }

    /** Logs the page's text, closes any dialog and rethrows. */
    async fail(error) {
        console.log(`${error.message}\nThe page shows: ${(await this.frame.innerText("body")).replace(/\s*\n\s*/g, " | ")}`);
        await this.page.keyboard.press("Escape");
        throw error;
    }
}
