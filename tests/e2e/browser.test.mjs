// Tests the page in a real browser, with a real node and a real bridge (`chat-web`).

import assert from "node:assert/strict";
import { connect } from "node:net";

import { join_as, open_or_create_room, message_rows, say, show_all, submit_name } from "./support/browser.mjs";
import { enter, in_settings, message_action } from "./support/page-checks.mjs";
import { lasting_address, start, workspace } from "./support/programs.mjs";
import { expect, test } from "./support/test.mjs";

let space, node, web, url;

test.beforeAll(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  web = await bridge(await lasting_address());
  url = `http://${web.ready.web}/`;
});

test.afterAll(async () => {
  await web?.kill();
  await node?.kill();
  space?.close();
});

const bridge = (listen) =>
  start(
    "chat-web",
    ["--listen", listen, "--node", node.ready.nodes[0].listen, "--secret-file", space.secret],
    space,
  );

const connection = (page) => page.getByRole("status", { name: "Connection" });
const article = (page, text) => page.locator("article", { hasText: text });
const room_link = (page, name) => page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name });
const is = (page, state) => connection(page).and(page.locator(`[data-state="${state}"]`)).waitFor();

/**
 * Connects a client over TCP and joins `room`. The client's method `ask` sends a request and waits for the response.
 */
async function writer(name, room) {
  const [host, port] = node.ready.nodes[0].listen.split(":");
  const socket = connect(Number(port), host);
  const waiting = new Map();
  let text = "";
  let re = 0;
  socket.on("data", (chunk) => {
    const lines = (text + chunk).split("\n");
    text = lines.pop();
    for (const frame of lines.map((line) => JSON.parse(line))) {
      waiting.get(frame.re)?.(frame);
      waiting.delete(frame.re);
    }
  });
  const ask = (frame) =>
    new Promise((resolve) => {
      waiting.set(++re, resolve);
      socket.write(`${JSON.stringify({ ...frame, re })}\n`);
    });
  await ask({ type: "user_join", name });
  await ask({ type: "join", room });
  const post = (from, to) =>
    Promise.all(
      Array.from({ length: to - from + 1 }, (_, i) =>
        ask({ type: "send", room, text: `message ${from + i}. ${"and so on ".repeat((from + i) % 23)}` }),
      ),
    );
  return { ask, post, close: () => socket.destroy() };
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

test("the page offers a free name if the name is taken, and remembers it", async ({ browser }) => {
  await join_as(browser, url, "alice");
  const page = await (await browser.newContext()).newPage();
  await page.goto(url);
  await page.getByRole("textbox", { name: "Your name" }).fill("ALICE");
  await page.getByRole("button", { name: "Join" }).click();
  await page.getByRole("alert").getByText(/./).waitFor();
  await page.getByRole("button", { name: /^Use / }).click();
  await is(page, "online");
  await expect(page.getByRole("list", { name: "People" }).locator("li", { hasText: "(you)" })).toHaveText(/alice-?2/i);
  await page.reload();
  await is(page, "online");
  await page.getByRole("list", { name: "People" }).locator("li", { hasText: "(you)" }).getByText(/alice-?2/i).waitFor();
});

test("users see each other's edits, reactions, replies, deletions and typing", async ({ browser }) => {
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
  await ben.getByRole("button", { name: "1 reply" }).waitFor();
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
});

test("message actions can be used with the keyboard", async ({ browser }) => {
  const page = await join_as(browser, url, "kim");
  await enter(page, "keys");
  for (const text of ["the first", "the second"]) await say(page, text);
  await article(page, "the second").and(page.locator('[data-status="sent"]')).waitFor();
  // Shift+Tab goes from the composer to the newest message, and the up arrow to the one before it.
  await page.getByRole("textbox", { name: "Message" }).press("Shift+Tab");
  await expect(article(page, "the second")).toBeFocused();
  await expect(article(page, "the second")).toHaveAttribute("aria-label", /^kim, \d/);
  await page.keyboard.press("ArrowUp");
  await article(page, "the first").getByRole("toolbar", { name: "Actions for this message" }).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await article(page, "the first").getByRole("button", { name: "👍 1" }).waitFor();
  await page.getByRole("textbox", { name: "Message" }).focus();
  await page.getByRole("toolbar").waitFor({ state: "detached" });
});

test("rooms and direct conversations show the number of unread messages", async ({ browser }) => {
  const cat = await join_as(browser, url, "cat");
  const dan = await join_as(browser, url, "dan");
  await enter(cat, "counts");
  await enter(dan, "counts");
  await room_link(cat, "lobby").click();
  for (const n of [1, 2, 3]) await say(dan, `unread ${n}`);
  await room_link(cat, /counts.*3/).waitFor();
  await expect(cat).toHaveTitle(/^• lobby/);
  await room_link(cat, "counts").click();
  await article(cat, "unread 3").waitFor();
  await expect(cat.getByRole("separator").getByText("New")).toHaveCount(1);
  await expect(cat).toHaveTitle(/^counts/);
  await cat.getByRole("list", { name: "People" }).getByRole("button", { name: "dan", exact: true }).click();
  await say(cat, "between us");
  await room_link(dan, /cat.*1/).waitFor();
  await expect(dan).toHaveTitle(/^\(1\) counts/);
  await room_link(dan, /cat.*1/).click();
  await article(dan, "between us").waitFor();
});

test("scrolling back through a long room shows every message once, without jumps", async ({ browser }) => {
  const story = await writer("story", "long");
  await story.post(1, 1300);
  const page = await join_as(browser, url, "eve");
  await enter(page, "long");
  await expect.poll(async () => (await numbers(page)).at(-1), "the newest are there").toBe(1300);
  const log = page.getByRole("log", { name: "Messages" });
  let moved_most = 0;
  await expect(async () => {
    // After each scroll step, watches one message for four animation frames: it must not move.
    const moved = await log.evaluate(async (view) => {
      view.scrollTop -= 700;
      // With a mouse wheel, the page gets the new position and the event together. For a script the event comes later,
      // and a render in between would restore the old position.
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
  await story.post(1301, 1301);
  await page.getByRole("button", { name: "1 new message" }).click();
  await expect.poll(async () => (await numbers(page)).at(-1), "the newest are there again").toBe(1301);
  assert_unbroken(await numbers(page), (await numbers(page))[0], 1301);
  story.close();
});

test("offline messages survive a reload and are sent once; missed messages appear once", async ({ browser }) => {
  const fay = await join_as(browser, url, "fay");
  await enter(fay, "outage");
  const story = await writer("teller", "outage");
  await story.post(1, 3);
  await article(fay, "message 3.").waitFor();
  await web.kill();
  await say(fay, "message 305.");
  await expect(article(fay, "message 305.")).toHaveAttribute("data-status", "pending");
  await is(fay, "offline");
  await story.post(4, 304);
  web = await bridge(web.ready.web);
  await is(fay, "online");
  await article(fay, "message 305.").and(fay.locator('[data-status="sent"]')).waitFor();
  await show_all(fay, 16_000);
  await expect.poll(async () => (await numbers(fay)).length, "what was missed is there").toBe(305);
  assert_unbroken(await numbers(fay), 1, 305);

  // The page itself still loads, but the test blocks both WebSocket and polling.
  await fay.routeWebSocket(/\/ws\b/, (socket) => socket.close());
  await fay.route("**/send", (route) => route.abort());
  await fay.reload();
  await fay.getByRole("textbox", { name: "Message" }).fill("message 306.");
  await fay.keyboard.press("Enter");
  await fay.reload();
  await article(fay, "message 306.").and(fay.locator('[data-status="pending"]')).waitFor();
  await fay.unrouteAll();
  await fay.reload();
  await article(fay, "message 306.").and(fay.locator('[data-status="sent"]')).waitFor();
  await expect(article(fay, "message 306.")).toHaveCount(1);
  story.close();
});

test("without WebSocket the page polls by itself", async ({ browser }) => {
  const context = await browser.newContext();
  const page = await context.newPage();
  await page.routeWebSocket(/\/ws\b/, (socket) => socket.close());
  await submit_name(page, `${url}#slow`, "gus");
  await open_or_create_room(page, "polling");
  const hal = await join_as(browser, `${url}#slow`, "hal");
  await say(page, "by polling");
  await article(hal, "by polling").waitFor();
  await say(hal, "to the poller");
  await article(page, "to the poller").waitFor();
  await article(page, "by polling").and(page.locator('[data-status="sent"]')).waitFor();
});

test("hostile messages from other users are shown as plain text", async ({ browser }) => {
  const page = await join_as(browser, url, "ida");
  await show_all(page);
  await enter(page, "hostile");
  const seen = [];
  page.on("dialog", (dialog) => seen.push(dialog.message()));
  // The page may load these URLs at any time. A request to any other URL fails the test.
  const own = [`${url.replace("http", "ws")}ws`, `${url}ws`, `${url}favicon.svg`, `${url}favicon-unread.svg`, `${url}manifest.webmanifest`];
  // The page loads some parts on demand, such as the highlighter, from `assets/`.
  const is_own = (address) => own.includes(address) || address.startsWith(`${url}assets/`);
  page.on("request", (request) => is_own(request.url()) || seen.push(request.url()));
  page.on("console", (message) => message.type() === "error" && seen.push(message.text()));
  const story = await writer("mallory", "hostile");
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

test("the page fits a small phone, and its theme is kept", async ({ browser }) => {
  const page = await join_as(browser, `${url}#phone`, "jo", {
    viewport: { width: 320, height: 568 },
    colorScheme: "light",
  });
  await say(page, `a word without end: ${"x".repeat(300)}`);
  await article(page, "a word without end").waitFor();
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  await page.getByRole("button", { name: "Show rooms" }).click();
  await in_settings(page, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await page.getByRole("button", { name: "Show rooms" }).click();
  await in_settings(page, (dialog) => dialog.getByRole("checkbox", { name: "Sound" }).check());
  await page.reload();
  await is(page, "online");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
});
