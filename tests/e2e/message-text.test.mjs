// Tests how the page shows message texts: fully visible, copied completely, and highlighted where they mention the
// user.

import assert from "node:assert/strict";

import { join_as } from "./support/browser.mjs";
import { article, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

/** Returns the text that the browser copies when a whole message is selected. */
async function copied(page, message) {
  await message.locator(".message-text").evaluate((text) => getSelection().selectAllChildren(text));
  await page.keyboard.press("Control+c");
  return page.evaluate(() => navigator.clipboard.readText());
}

test("a long list number is fully visible and is copied", async () => {
  const story = await on.writer("ann", "lists");
  const page = await join_as(on.browser, `${on.url}#lists`, "bea");
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await story.send("123456789. Closed");
  const message = article(page, "Closed");
  await message.waitFor();
  const [text, number] = await Promise.all([message.locator(".message-text"), message.locator("li > span")].map((one) => one.boundingBox()));
  assert.ok(number.x >= text.x, `the number begins ${text.x - number.x} px before its message`);
  assert.equal(await copied(page, message), "123456789. Closed");

  await story.send("```\nall:\n\tcc -o x x.c\n```");
  const code = article(page, "all:");
  await code.waitFor();
  assert.equal(await copied(page, code.first()), "all:\n\tcc -o x x.c");
  story.close();
});

test("a user with a Thai name sees only real mentions highlighted", async () => {
  const story = await on.writer("ada", "names");
  const page = await join_as(on.browser, `${on.url}#names`, "กิ่ง");
  for (const text of ["@กิ่งครับ one", "กิ่ง: two", "`กิ่ง` three", "@กา four"]) await story.send(text);
  await article(page, "four").waitFor();
  await expect(page.locator("article.to-me .message-text")).toHaveText(["@กิ่งครับ one", "กิ่ง: two"]);
  story.close();
});
