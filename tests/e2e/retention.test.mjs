// Tests how the web app shows and sets how long a room keeps its messages, how it erases a person, and how it makes
// an incoming webhook.

import assert from "node:assert/strict";

import { administer, credential, press } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { complaints, enter } from "./support/page-checks.mjs";
import { article, stage } from "./support/stack.mjs";
import { expect, QUICK, test } from "./support/test.mjs";

const PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true };

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser)));
test.afterAll(() => chat?.close());

const limit = (page, text = /^kept for/) => page.locator("header").getByText(text, { exact: true });

async function choose_password(page) {
  await say(page, "/password");
  await page.getByLabel("New password").fill("tea at four");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("is yours").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

/** Checks that the header shows the whole limit, left of its buttons. */
async function assert_readable(page) {
  const label = await limit(page).boundingBox();
  const search = await page.getByRole("button", { name: "Search messages" }).boundingBox();
  assert.ok(label.x + label.width <= search.x, JSON.stringify({ label, search }));
  await expect.poll(() => limit(page).evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true);
}

test("everybody in a room sees its limit, which an operator sets and an owner changes, who can also erase a person", async ({ on_end }) => {
  const room = "incidents-of-the-payment-team";
  const olga = await join_as(chat.browser, chat.url, "olga");
  const seen = complaints(olga);
  await choose_password(olga);
  chat.people("user", "role", "olga", "owner");
  await enter(olga, room);
  await say(olga, `/topic ${"deploys, rollbacks and who is on call; ".repeat(5)}`);
  await olga.locator("header").getByText("deploys, rollbacks").waitFor();
  await expect(limit(olga)).toHaveCount(0);

  chat.people("room", "retention", room, "30");
  await limit(olga, "kept for 30 days").waitFor();
  await olga.getByText(`Messages in #${room} are kept for 30 days. Older ones will be deleted from`).waitFor();
  for (const width of [640, 768, 1200]) {
    await olga.setViewportSize({ width, height: 800 });
    await assert_readable(olga);
  }

  const phone = await join_as(chat.browser, chat.url, "gustav", PHONE);
  await say(phone, `/join ${room}`);
  await limit(phone, "kept for 30 days").waitFor();
  await assert_readable(phone);
  await say(phone, "/retain 1");
  await phone.getByText("set how long a room keeps messages").waitFor();
  await press(phone, "Cancel");

  await say(olga, "/retain 7");
  await press(olga, "Set retention");
  await olga.getByRole("dialog").getByText("Until then, a longer retention cancels it.").waitFor();
  await press(olga, "Done");
  await limit(olga, "kept for 7 days").waitFor();
  await limit(phone, "kept for 7 days").waitFor();
  await say(olga, "/retain forever");
  await press(olga, "Done");
  await limit(phone).waitFor({ state: "detached" });

  await say(olga, "/retain 90 everywhere");
  await press(olga, "Set retention");
  await press(olga, "Done");
  await limit(phone, "kept for 90 days").waitFor();
  await administer(olga, "Audit log");
  await olga.getByRole("dialog").getByText(`olga set messages in ${room} to be kept for 7 days`).waitFor();
  await press(olga, "Close");

  await test.step("/erase first says what would go, and then takes the person's messages away", async () => {
    const spammer = await chat.writer("spammer", room);
    on_end(spammer.close);
    for (const text of ["cheap watches", "cheaper watches"]) await spammer.send(text);
    await say(olga, "please stop");
    await article(olga, "cheaper watches").waitFor();
    await say(olga, "/erase spammer");
    await olga.getByRole("dialog").getByText("spammer will be banned, and their 2 messages").waitFor();
    await expect(article(olga, "watches")).toHaveCount(2);
    await press(olga, "Erase spammer", "Done");
    await article(olga, "watches").first().waitFor({ state: "detached" });
    await article(olga, "please stop").waitFor();
  });
  assert.deepEqual(seen, []);
});

test("/hook shows an address that posts to the open room", QUICK, async () => {
  const page = await join_as(chat.browser, chat.url, "sandra");
  const dialog = page.getByRole("dialog");
  await enter(page, "alerts");
  await say(page, "/hook grafana");
  await dialog.getByRole("alert").getByText("password").waitFor();
  await page.keyboard.press("Escape");

  await choose_password(page);
  await say(page, "/hook grafana");
  const address = await credential(page, "Webhook URL");
  assert.ok(address.startsWith(`${chat.url}hook/`), address);
  const body = JSON.stringify({ text: "the disk is full" });
  const response = await fetch(address, { method: "POST", headers: { "Content-Type": "application/json" }, body });
  assert.equal(response.status, 200);
  await page.keyboard.press("Escape");
  await article(page, "the disk is full").waitFor();
});
