// Tests how the web app shows tables and long blocks.

import assert from "node:assert/strict";

import { join_as } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

const WIDE_TABLE = `${"| a_long_header ".repeat(6)}\n${"|--:".repeat(6)}\n${"| 1 ".repeat(6)}`;

async function open_with(browser, on_end, texts, options) {
  const server = await scripted({ messages: texts.length, text: (n) => texts[n] });
  const page = await join_as(browser, server.url, "mia", options);
  on_end(server.close);
  return page;
}

const log_of = (lines) => `\`\`\`\n${Array.from({ length: lines }, (_, n) => `line ${n + 1}`).join("\n")}\n\`\`\``;
const height = async (locator) => (await locator.boundingBox()).height;

test("on a phone, a wide table scrolls inside its message, and a block of more than 15 lines is folded", async ({ browser, on_end }) => {
  const page = await open_with(browser, on_end, [log_of(15), log_of(16), WIDE_TABLE], TOUCH_PHONE);
  const table = page.getByRole("group", { name: "Table" });
  await expect(table.getByRole("columnheader")).toHaveCount(6);
  const { x, width } = await table.boundingBox();
  assert.ok(x + width <= TOUCH_PHONE.viewport.width);
  await expect.poll(() => table.evaluate((box) => box.scrollWidth > box.clientWidth)).toBe(true);
  await expect(table.getByRole("cell").first()).toHaveCSS("text-align", "right");

  const short = page.locator(".message-text").nth(0);
  const long = page.locator(".message-text").nth(1);
  await expect(short.getByRole("button", { name: "Show all" })).toHaveCount(0);
  await expect.poll(() => height(long)).toBeLessThan(await height(short));
  await tap(long.getByRole("button", { name: "Show all 16 lines" }));
  await expect.poll(() => height(long)).toBeGreaterThan(await height(short));
  await page.keyboard.press("Tab");
  await long.getByRole("button", { name: "Show less" }).press("Enter");
  await expect.poll(() => height(long)).toBeLessThan(await height(short));
});

test("an unfolded block begins where the folded one began", async ({ browser, on_end }) => {
  const page = await open_with(browser, on_end, [...Array(30).fill("before it"), log_of(200), "after it"]);
  const top = async () => (await page.locator("pre").boundingBox()).y;
  const folded = await top();
  await page.getByRole("button", { name: "Show all" }).click();
  await page.getByRole("button", { name: "Jump to newest" }).waitFor();
  assert.ok(Math.abs((await top()) - folded) < 2, `${folded} became ${await top()}`);
});
