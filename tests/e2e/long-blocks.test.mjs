// Tests how the page shows tables and long blocks.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { join_as, launch } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

async function open_with(t, texts, options) {
  const server = await scripted({ messages: texts.length, text: (n) => texts[n] });
  const page = await join_as(browser, server.url, "mia", options);
  t.after(async () => {
    await page.context().close();
    server.close();
  });
  return page;
}

const log_of = (lines) => `\`\`\`\n${Array.from({ length: lines }, (_, n) => `line ${n + 1}`).join("\n")}\n\`\`\``;
const height = async (locator) => (await locator.boundingBox()).height;

test("a block of more than 15 lines is folded, and a tap or a key unfolds it", async (t) => {
  const page = await open_with(t, [log_of(15), log_of(16)], PHONE);
  const [short, long] = [0, 1].map((n) => page.locator(".message-text").nth(n));
  assert.equal(await short.getByRole("button", { name: "Show all" }).count(), 0);
  assert.ok((await height(long)) < (await height(short)));
  await long.getByRole("button", { name: "Show all 16 lines" }).tap();
  assert.ok((await height(long)) > (await height(short)));
  await page.keyboard.press("Tab");
  await long.getByRole("button", { name: "Show less" }).press("Enter");
  assert.ok((await height(long)) < (await height(short)));
});

test("an unfolded block begins where the folded one began", async (t) => {
  const page = await open_with(t, [...Array(30).fill("before it"), log_of(200), "after it"]);
  const top = async () => (await page.locator("pre").boundingBox()).y;
  const folded = await top();
  await page.getByRole("button", { name: "Show all" }).click();
  await page.getByRole("button", { name: "Jump to newest" }).waitFor();
  assert.ok(Math.abs((await top()) - folded) < 2, `${folded} became ${await top()}`);
});

test("a wide table scrolls sideways on a phone, inside its message", async (t) => {
  const page = await open_with(t, [`${"| a_long_header ".repeat(6)}\n${"|--:".repeat(6)}\n${"| 1 ".repeat(6)}`], PHONE);
  const table = page.getByRole("group", { name: "Table" });
  assert.equal(await table.getByRole("columnheader").count(), 6);
  const { x, width } = await table.boundingBox();
  assert.ok(x + width <= PHONE.viewport.width);
  assert.ok(await table.evaluate((box) => box.scrollWidth > box.clientWidth));
  assert.equal(await table.getByRole("cell").first().evaluate((cell) => getComputedStyle(cell).textAlign), "right");
});
