// Tests the keyboard shortcuts and the search of the web app.

import assert from "node:assert/strict";

import { join_as } from "./support/browser.mjs";
import { enter } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

let on;

test.beforeAll(async ({ browser }) => (on = await stage(browser)));
test.afterAll(async () => on?.close());

const heading = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();

test("keyboard shortcuts lead to rooms and people", async () => {
  const story = await on.writer("bea", "deploys");
  const page = await join_as(on.browser, on.url, "cas");
  for (const room of ["ops", "deploys", "lobby"]) await enter(page, room);
  const becomes_unread = async () => {
    await story.send("something new");
    await room_link(page, /deploys.*1/).waitFor();
  };

  await test.step("Alt with the arrow keys switches rooms, and with Shift only to unread ones", async () => {
    await page.keyboard.press("Alt+ArrowUp");
    await heading(page, "deploys");
    await page.keyboard.press("Alt+ArrowDown");
    await page.keyboard.press("Alt+ArrowDown");
    await heading(page, "ops");
    await page.keyboard.press("Alt+ArrowUp");
    await heading(page, "lobby");
    await becomes_unread();
    await page.keyboard.press("Alt+Shift+ArrowDown");
    await heading(page, "deploys");
    await expect(page).toHaveTitle(/^deploys/);
    await room_link(page, "lobby").click();
    await heading(page, "lobby");
  });

  await test.step("Ctrl+K finds rooms and people by a few letters, unread rooms first", async () => {
    await becomes_unread();
    await composer(page).focus();
    await page.keyboard.press("Control+k");
    const input = page.getByRole("combobox", { name: "Room or person" });
    await expect(input).toBeFocused();
    const options = page.getByRole("listbox", { name: "Rooms and people" }).getByRole("option");
    await expect(options.first()).toHaveText(/deploys[^]*1/, { useInnerText: true });
    await page.keyboard.press("Escape");
    await expect(composer(page)).toBeFocused();

    await page.keyboard.press("Control+k");
    await expect(input).toBeFocused();
    await page.keyboard.type("op");
    await page.keyboard.press("Enter");
    await heading(page, "ops");
    await expect(composer(page)).toBeFocused();
    await page.keyboard.press("Control+k");
    await expect(input).toBeFocused();
    await page.keyboard.type("@be");
    await page.getByRole("option", { name: "bea" }).click();
    await heading(page, "bea");
  });

  await test.step("Ctrl+/ lists the shortcuts, and other keyboard layouts keep theirs", async () => {
    await page.keyboard.press("Control+/");
    await page.getByRole("dialog", { name: "Keys" }).getByText("jump to a room or a person").waitFor();
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toHaveCount(0);
    // Some keyboard layouts have `-` where the US layout has `/`. The web app must not treat Ctrl+minus as its Ctrl+/
    // shortcut, because Ctrl+minus zooms the browser out.
    const kept = await page.evaluate(() => {
      const press = (init) => !document.body.dispatchEvent(new KeyboardEvent("keydown", { ctrlKey: true, bubbles: true, cancelable: true, ...init }));
      return { minus: press({ key: "-", code: "Slash" }), cyrillic_k: press({ key: "л", code: "KeyK" }) };
    });
    assert.deepEqual(kept, { minus: false, cyrillic_k: true });
    await page.getByRole("dialog", { name: "Go to" }).waitFor();
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toHaveCount(0);
  });
  story.close();
});

test("Back and Forward of the browser go between the rooms, and add nothing to its history", async () => {
  const page = await join_as(on.browser, on.url, "fay");
  const at = (room) => page.waitForURL(new RegExp(`#${room}$`));
  await at("lobby");
  for (const room of ["one", "two"]) {
    await enter(page, room);
    await at(room);
  }
  await page.evaluate(() => {
    window.changes = 0;
    for (const name of ["pushState", "replaceState"]) {
      const original = history[name].bind(history);
      history[name] = (...values) => {
        window.changes++;
        original(...values);
      };
    }
  });
  await page.goBack();
  await heading(page, "one");
  await page.goBack();
  await heading(page, "lobby");
  // The web app updates its URL a moment after it has switched rooms. This update must not add an entry to the browser's
  // history, because a new entry would disable the Forward button.
  await page.waitForTimeout(500);
  assert.equal(await page.evaluate(() => window.changes), 0);
  await page.goForward();
  await heading(page, "one");
  await page.goForward();
  await heading(page, "two");
});

test("text typed while the room switcher loads goes to the switcher, and not to the room", async () => {
  // The service worker would serve the switcher from its cache.
  const page = await join_as(on.browser, on.url, "gus", { serviceWorkers: "block" });
  const { promise: waiting, resolve: let_through } = Promise.withResolvers();
  await page.route(/\/assets\/Switcher-/, async (route) => {
    await waiting;
    await route.continue();
  });
  await composer(page).press("Control+k");
  await page.keyboard.type("bob");
  await page.keyboard.press("Enter");
  let_through();
  const input = page.getByRole("combobox", { name: "Room or person" });
  await expect(input).toBeFocused();
  await page.keyboard.type("by");
  await expect(input).toHaveValue("bobby");
  await page.keyboard.press("Escape");
  await expect(composer(page)).toBeFocused();
  await expect(composer(page)).toHaveValue("");
  await expect(page.locator("article", { hasText: "bob" })).toHaveCount(0);
});

/** Answers the web app's `find` requests with `answer`; all other frames go to the real web bridge. */
async function with_search(page, answer) {
  await page.routeWebSocket(/\/ws\b/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((message) => {
      const frame = JSON.parse(message);
      if (frame.type === "find") socket.send(JSON.stringify({ re: frame.re, ...answer(frame) }));
      else server.send(message);
    });
    server.onMessage((message) => socket.send(message));
  });
  await page.reload();
}

test("search lists results newest first and opens the selected message", async () => {
  const story = await on.writer("fox", "archive");
  const sent = [];
  for (let i = 0; i < 330; i++) sent.push(await story.send(i % 11 === 0 ? `disk ${i} is full` : `filler ${i}`));
  const page = await join_as(on.browser, `${on.url}#lobby`, "gil");
  await enter(page, "archive");
  const asked = [];
  const hits = sent.map((frame, i) => ({ frame, i })).filter(({ i }) => i % 11 === 0).reverse();
  await with_search(page, (frame) => {
    asked.push(frame);
    if (frame.query.includes('"')) return { type: "error", code: "bad_frame", message: "the quote is not closed" };
    const older = hits.filter(({ frame: { ts } }) => ts < (frame.before ?? Infinity));
    return {
      type: "found",
      messages: older.slice(0, frame.limit).map(({ frame: { id, ts, origin, seq, nonce }, i }) => ({
        ...{ room: "archive", id, ts, origin, seq, nonce, from: "fox", uid: "fox", text: `disk ${i} is full` },
      })),
      more: older.length > frame.limit,
      indexed: true,
    };
  });
  await page.getByRole("status", { name: "Connection" }).and(page.locator('[data-state="online"]')).waitFor();
  const box = composer(page);
  await box.focus();
  await page.keyboard.press("Control+Shift+f");
  const input = page.getByRole("textbox", { name: "Words to find" });
  await expect(input).toBeFocused();
  await input.fill("disk full");
  await page.keyboard.press("Enter");
  const results = page.getByRole("group", { name: "Results" }).getByRole("listitem");
  await expect(results).toHaveCount(20);
  await expect(results.first()).toHaveText(/disk 319 is full/, { useInnerText: true });
  await expect(results.first().locator("mark")).toHaveText(["disk", "full"], { useInnerText: true });
  await page.getByRole("button", { name: "Show older ones" }).click();
  await expect(results).toHaveCount(30);
  await expect(page.getByRole("button", { name: "Show older ones" })).toHaveCount(0);
  await results.last().getByRole("button").click();
  const found = article(page, "disk 0 is full");
  await expect(found).toBeFocused();
  await results.first().getByRole("button").click();
  await expect(article(page, "disk 319 is full")).toBeFocused();

  await page.getByRole("checkbox").check();
  await until("the room is asked for", () => asked.at(-1).room === "archive");
  await input.fill('"disk');
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("the quote is not closed").waitFor();
  await page.keyboard.press("Escape");
  await expect(input).toHaveCount(0);
  story.close();
});
