// Tests the web app in a real browser, with a real node and a real bridge (`chat-web`).

import assert from "node:assert/strict";

import { join_as, message_rows, say, show_all, submit_name } from "./support/browser.mjs";
import { enter, in_settings, is, message_action } from "./support/page-checks.mjs";
import { article, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

let chat;
let url;
test.beforeAll(async ({ browser }) => {
  chat = await stage(browser, { is_restartable: true });
  url = chat.url;
});
test.afterAll(() => chat?.close());

/** Sends the messages with the numbers `first` to `last`, which differ in length. */
function post(writer, first, last) {
  const all = Array.from({ length: last - first + 1 }, (_, at) => first + at);
  return Promise.all(all.map((number) => writer.send(`message ${number}. ${"and so on ".repeat(number % 23)}`)));
}

/** Returns the numbers in the texts of the messages on the page. */
const numbers = (page) =>
  page
    .locator("article")
    .evaluateAll((all) => all.map((one) => Number(one.textContent.match(/message (\d+)\./)?.[1])));

function assert_unbroken(shown, first, last) {
  const length = last - first + 1;
  assert.deepEqual(shown, Array.from({ length }, (_, i) => first + i));
}

test("the web app offers a free name if the name is taken, and remembers it and the theme", async ({ browser }) => {
  await chat.writer("alice", "lobby");
  const page = await (await browser.newContext({ colorScheme: "light" })).newPage();
  await submit_name(page, url, "ALICE");
  await page.getByRole("alert").getByText(/./).waitFor();
  await page.getByRole("button", { name: /^Use / }).click();
  await is(page, "online");
  const own_row = page.getByRole("list", { name: "People" }).locator("li", { hasText: "(you)" });
  await expect(own_row).toHaveText(/alice-?2/i);
  await in_settings(page, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await in_settings(page, (dialog) => dialog.getByRole("checkbox", { name: "Sound" }).check());
  await page.reload();
  await is(page, "online");
  await expect(own_row).toHaveText(/alice-?2/i);
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
});

test("users see each other's edits, reactions, replies, deletions and typing, and count what is unread", async ({ browser }) => {
  const ann = await join_as(browser, url, "ann");
  const ben = await join_as(browser, url, "ben");
  await enter(ann, "deeds");
  await enter(ben, "deeds");
  await ann.getByRole("list", { name: "People" }).getByText("ben").waitFor();
  await ben.getByRole("textbox", { name: "Message" }).pressSequentially("first li");
  await ann.getByTestId("typing").getByText("ben is typing").waitFor();
  await expect(ben.getByTestId("char-count")).toHaveText("8", { useInnerText: true });
  await say(ben, "first line\nsecond line");
  await article(ann, "second line").waitFor();
  await article(ben, "second line").and(ben.locator('[data-status="sent"]')).waitFor();

  await article(ben, "second line").hover();
  await ben.getByRole("button", { name: "Edit" }).click();
  await ben.getByRole("textbox", { name: "Message" }).fill("better line");
  await ben.keyboard.press("Enter");
  await article(ann, "better line").getByText("(edited)").waitFor();
  await article(ann, "better line").hover();
  await ann.getByRole("button", { name: "React with thumbs up" }).click();
  await article(ben, "better line").getByRole("button", { name: "👍 1" }).waitFor();
  await ann.getByRole("button", { name: "Reply" }).click();
  await ann.getByRole("textbox", { name: "Reply in the thread" }).pressSequentially("well said\n");
  await ann.getByRole("button", { name: "Close thread" }).click();
  await ben.getByRole("button", { name: "1 reply" }).click();
  await article(ben, "well said").waitFor();
  await expect(ben, "the reply is read").toHaveTitle(/^deeds/);
  await ben.getByRole("button", { name: "Close thread" }).click();
  await article(ben, "better line").first().hover();
  await message_action(ben, "Delete");
  await ben.getByRole("button", { name: "Delete permanently" }).click();
  await ann.getByText("This message was deleted.").waitFor();
  await ann.getByRole("button", { name: "Set a topic" }).click();
  await ann.getByRole("textbox", { name: "Topic" }).fill("all is well");
  await ann.keyboard.press("Enter");
  await ben.getByText("all is well").waitFor();

  const composer = ann.getByRole("textbox", { name: "Message" });
  await say(ann, "/secret ben");
  await ann.getByRole("alert").getByText("there is no command /secret").waitFor();
  await expect(composer).toHaveValue("/secret ben");
  await say(ann, "//etc");
  await article(ben, "/etc").waitFor();
  await expect(message_rows(ben).filter({ hasText: "secret" })).toHaveCount(0);

  await room_link(ann, "lobby").click();
  await expect(ann).toHaveTitle(/^lobby/);
  for (const n of [1, 2, 3]) await say(ben, `unread ${n}`);
  await room_link(ann, /deeds.*3/).waitFor();
  await expect(ann).toHaveTitle(/^• lobby/);
  await room_link(ann, "deeds").click();
  await article(ann, "unread 3").waitFor();
  await expect(ann.getByRole("separator").getByText("New")).toHaveCount(1);
  await expect(ann).toHaveTitle(/^deeds/);
  await ann.getByRole("list", { name: "People" }).getByRole("button", { name: "ben", exact: true }).click();
  await say(ann, "between us");
  await room_link(ben, /ann.*1/).waitFor();
  await expect(ben).toHaveTitle(/^\(1\) deeds/);
  await room_link(ben, /ann.*1/).click();
  await article(ben, "between us").waitFor();
});

test("scrolling back through a long room shows every message once, without jumps", async ({ browser }) => {
  const story = await chat.writer("story", "long");
  await post(story, 1, 1300);
  const page = await join_as(browser, url, "eve");
  await enter(page, "long");
  await expect.poll(async () => (await numbers(page)).at(-1), "the newest are there").toBe(1300);
  const log = page.getByRole("log", { name: "Messages" });
  let moved_most = 0;
  await expect(async () => {
    // After each scroll step, watches one message for four animation frames: it must not move.
    const moved = await log.evaluate(async (view) => {
      view.scrollTop -= 700;
      // With a mouse wheel, the web app gets the new position and the event together. For a script the event comes
      // later, and a render in between would restore the old position.
      view.dispatchEvent(new Event("scroll"));
      const middle = view.getBoundingClientRect().top + view.clientHeight / 2;
      const watched = [...view.querySelectorAll("article")].find((a) => a.getBoundingClientRect().bottom > middle);
      const top = watched.getBoundingClientRect().top;
      let most = 0;
      for (let i = 0; i < 4; i++) {
        await new Promise(requestAnimationFrame);
        most = Math.max(most, Math.abs(watched.getBoundingClientRect().top - top));
      }
      return most;
    });
    moved_most = Math.max(moved_most, moved);
    assert.equal((await numbers(page))[0], 1);
  }, "the first message is there").toPass({ timeout: 60_000 });
  assert.ok(moved_most < 2, `what is read moved by ${moved_most} pixels`);
  const shown = await numbers(page);
  assert_unbroken(shown, 1, shown.at(-1));
  assert.ok(shown.length <= 650, `${shown.length} messages on the page`);
  await post(story, 1301, 1301);
  await page.getByRole("button", { name: "1 new message" }).click();
  await expect.poll(async () => (await numbers(page)).at(-1), "the newest are there again").toBe(1301);
  assert_unbroken(await numbers(page), (await numbers(page))[0], 1301);
  story.close();
});

test("hostile messages from other users are shown as plain text", async ({ browser }) => {
  const page = await join_as(browser, url, "ida");
  await show_all(page);
  await enter(page, "hostile");
  const seen = [];
  page.on("dialog", (dialog) => seen.push(dialog.message()));
  // The web app may load these URLs at any time. A request to any other URL fails the test.
  const own = [`${url.replace("http", "ws")}ws`, `${url}ws`, `${url}favicon.svg`, `${url}favicon-unread.svg`, `${url}manifest.webmanifest`];
  // The web app loads some parts on demand, such as the highlighter, from `assets/`.
  const is_own = (address) => own.includes(address) || address.startsWith(`${url}assets/`);
  page.on("request", (request) => is_own(request.url()) || seen.push(request.url()));
  page.on("console", (message) => message.type() === "error" && seen.push(message.text()));
  const story = await chat.writer("mallory", "hostile");
  const texts = [
    "<img src=x onerror=alert(1)>",
    "<script>alert(1)</script>",
    "javascript:alert(1) data:text/html,x",
    'https://x.test/"onmouseover=alert(1)',
    "'\"><svg onload=alert(1)>",
    "\u202Eesrever\u202C \u2066x",
    "```\n<b>bold</b>\n```",
    "\u0301".repeat(400),
    "W".repeat(4000),
    `https://x.test/${"a".repeat(3000)}`,
  ];
  for (const text of texts) assert.equal((await story.ask({ type: "send", room: "hostile", text })).type, "sent");
  await story.ask({ type: "topic", room: "hostile", topic: "<img src=x onerror=alert(1)>" });
  await expect(message_rows(page)).toHaveCount(texts.length);
  await page.locator("header").getByText("<img src=x onerror=alert(1)>").waitFor();
  const log = page.getByRole("log");
  await expect(log.locator("img, script, svg[onload], b")).toHaveCount(0);
  await expect
    .poll(() => log.evaluate((view) => [...view.querySelectorAll("a")].map((a) => [new URL(a.href).protocol, a.rel])))
    .toEqual([
      ["https:", "noopener noreferrer"],
      ["https:", "noopener noreferrer"],
    ]);
  await expect(log).not.toContainText("\u202E", { useInnerText: true });
  assert.deepEqual(seen, []);
  story.close();
});

test("after an outage, several pages of missed messages appear once and in order", async ({ browser }) => {
  const fay = await join_as(browser, url, "fay");
  await enter(fay, "outage");
  const teller = await chat.writer("chronicler", "outage");
  await post(teller, 1, 3);
  await article(fay, "message 3.").waitFor();
  await chat.bridge().kill();
  await say(fay, "message 305.");
  await expect(article(fay, "message 305.")).toHaveAttribute("data-status", "pending");
  await is(fay, "offline");
  await post(teller, 4, 304);
  await chat.start_bridge();
  await is(fay, "online");
  await expect(article(fay, "message 305.")).toHaveAttribute("data-status", "sent");
  await show_all(fay, 16_000);
  await expect.poll(async () => (await numbers(fay)).length, "no missed message is lacking").toBe(305);
  assert_unbroken(await numbers(fay), 1, 305);
  teller.close();
});
