// Types on the consoles of the guest lab/guest/echo.S.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

/** Input is lost while the console reconnects or the guest boots, so this repeats `text` until it is echoed. */
export async function typeOnSerial(ui, text) {
    const terminal = ui.frame.locator(".serial");
    for (const deadline = Date.now() + ui.timeout; Date.now() < deadline;) {
        await terminal.locator("textarea").focus();
        await ui.page.keyboard.type(text);
        for (let poll = 0; poll < 4; poll++) {
            await sleep(500);
            if ((await terminal.textContent()).includes(text)) return;
        }
    }
    assert.fail(`the guest did not echo "${text}"`);
}

/** Presses Enter, and expects the guest to have read that many lines since it booted. */
export async function expectLines(ui, lines) {
    await ui.page.keyboard.press("Enter");
    await ui.frame.waitForFunction(
        prompt => document.querySelector(".xterm-rows").textContent.trim().endsWith(prompt), `guest:${lines}>`, { polling: 200 });
}

function litPixelsAbove(minimum) {
    const canvas = document.querySelector(".screen canvas");
    if (!canvas?.width) return false;
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    let lit = 0;
    for (let at = 0; at < data.length; at += 4) lit += data[at] > 100;
    return lit > minimum && lit;
}

/** Types one line, and expects it to light up more pixels than the blinking cursor does. */
export async function typeOnScreen(ui, host) {
    await ui.sees(`Connected to ${host}`);
    const before = await (await ui.frame.waitForFunction(litPixelsAbove, 100, { polling: 500 })).jsonValue();
    await ui.frame.click(".screen canvas");
    await ui.page.keyboard.type("hello world\n", { delay: 50 });
    await ui.frame.waitForFunction(litPixelsAbove, before + 400, { polling: 500 });
}
