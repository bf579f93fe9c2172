// Tests the web app's message list: new content does not move the messages that the reader looks at.

import assert from "node:assert/strict";

import { numbers, open_list, ROWS_MAX, scroll_back, text } from "./support/message-list.mjs";
import { composer } from "./support/stack.mjs";
import { ALONE, expect, test } from "./support/test.mjs";

// These stories check positions frame by frame, and a busy machine drops frames.
test.describe.configure(ALONE);

test("scrolling back through 5,000 messages renders few rows and causes no jumps", async ({ browser, on_end }) => {
  const { page } = await open_list(browser, on_end, { messages: 5000, text }, { fed: true });
  const { moved, rows, lowest } = await scroll_back(page, 8000);
  assert.equal(lowest, 0);
  assert.ok(rows <= ROWS_MAX, `${rows} rows`);
  assert.ok(moved <= 1, `moved ${moved} px`);
  const shown = await numbers(page);
  assert.deepEqual(
    shown,
    shown.map((_, i) => i),
  );
});

test("new messages, edits and resizing do not move the reader's position", async ({ browser, on_end }) => {
  const { page, server } = await open_list(browser, on_end, { messages: 2000, text });
  const end = () =>
    page.evaluate(() => list.view.scrollHeight - list.view.scrollTop - list.view.clientHeight);
  for (let i = 0; i < 30; i++) server.post();
  await page.locator(`article[data-message-id="m2029"]`).waitFor();
  await expect.poll(end, "at the end, and there still").toBeLessThanOrEqual(1);

  await page.evaluate(() => {
    list.view.scrollTop -= 5000;
    // With a mouse wheel, the web app gets the new position and the event together. For a script the event comes later,
    // and a render in between would restore the old position.
    list.view.dispatchEvent(new Event("scroll"));
  });
  await page.waitForTimeout(400);
  const watched = await page.evaluate(() => list.first_in_view().dataset.messageId);
  const number = Number(watched.slice(1));
  const place = () => page.evaluate((id) => list.place(id), watched);
  const top = await place();
  /** Performs an action, and asserts that it took effect and that the watched message never moved meanwhile. */
  const unmoved = async (what, act, there) => {
    const watching = page.evaluate(async ([id, top]) => {
      let most = 0;
      for (const end = performance.now() + 700; performance.now() < end; await list.painted())
        most = Math.max(most, Math.abs(list.place(id) - top));
      return most;
    }, [watched, await place()]);
    await act();
    const moved = await watching;
    await expect.poll(there, what).toBe(true);
    assert.ok(moved <= 0.5, `${what}: moved by ${moved} px`);
    assert.ok(Math.abs((await place()) - top) <= 1, `${what}: ${await place()} instead of ${top}`);
  };
  // The test edits the message directly above the watched one. The web app renders only rows near the view, but the row
  // directly above is always among them, however tall it is.
  const above = `m${number - 1}`;
  const shown = (text) => async () => (await page.locator("article", { hasText: text }).count()) > 0;
  await unmoved(
    "messages below",
    () => {
      for (let i = 0; i < 40; i++) server.post();
    },
    async () => (await page.getByRole("button", { name: /^4\d new messages/ }).count()) === 1,
  );
  const at = server.message(number - 2).ts + 7;
  const late = {
    ...server.message(0),
    id: "late1",
    nonce: "late1",
    uid: "late",
    from: "late",
    seq: 9000,
    late: true,
  };
  await unmoved(
    "a late message above",
    () =>
      server.say({
        type: "new_message",
        ...late,
        ts: at,
        text: "late ".repeat(300),
      }),
    shown("late late"),
  );
  const edit = {
    type: "message_update",
    room: "lobby",
    id: above,
    origin: "n1-aaaa2222",
    seq: 9001,
    ts: at + 9e9,
    edited: at + 9e9,
  };
  await unmoved(
    "a longer text above",
    () => server.say({ ...edit, text: "edited now ".repeat(200) }),
    shown("edited now"),
  );
  await unmoved(
    "people who come",
    () => {
      for (let i = 0; i < 5; i++)
        server.say({
          type: "user_join",
          room: "lobby",
          user: { name: `p${i}`, uid: `p${i}` },
          total: 2 + i,
        });
    },
    async () => (await page.getByRole("list", { name: "People" }).innerText()).includes("p4"),
  );
  await unmoved(
    "a scroll event without a movement",
    () => page.evaluate(() => list.view.dispatchEvent(new Event("scroll"))),
    () => true,
  );
  await unmoved(
    "another width",
    () => page.setViewportSize({ width: 700, height: 800 }),
    () => true,
  );
  await unmoved(
    "the first width",
    () => page.setViewportSize({ width: 1200, height: 800 }),
    () => true,
  );

  await page.getByRole("button", { name: /^4\d new messages/ }).click();
  await page.locator(`article[data-message-id="m2069"]`).waitFor();
  await expect.poll(end, "jumped to the newest").toBeLessThanOrEqual(1);
  await page.getByRole("button", { name: "Mark as read" }).click();
  await expect(page.locator(`article[data-message-id="m2069"]`)).toBeFocused();
});

test("the keyboard moves between messages, and scrolling does not lose the focus", async ({ browser, on_end }) => {
  const { page } = await open_list(browser, on_end, { messages: 3000, text });
  const focused = () =>
    page.evaluate(() => Number(document.activeElement.dataset.messageId?.slice(1) ?? NaN));
  const visible = () =>
    page.evaluate(() => {
      const row = document.activeElement.getBoundingClientRect();
      const view = list.view.getBoundingClientRect();
      return row.bottom > view.top && row.top < view.bottom;
    });
  await expect
    .poll(async () => new Set(await positions(page)), "screen readers get no numbers for a part of a room")
    .toEqual(new Set(["/"]));
  await page.locator(`article[data-message-id="m2999"]`).focus();
  for (let n = 2998; n > 2900; n--) {
    // The web app loads older messages as the focus comes near them.
    await expect.poll(() => numbers(page), `message ${n} is loaded`).toContain(n);
    await page.keyboard.press("ArrowUp");
    await expect.poll(focused).toBe(n);
  }
  await expect.poll(visible).toBe(true);
  await page.keyboard.press("PageUp");
  const paged = await focused();
  assert.ok(paged < 2895 && paged > 2850, `${paged}`);
  await page.keyboard.press("PageDown");
  await expect.poll(focused).toBeGreaterThan(paged);
  await expect.poll(visible).toBe(true);
  await page.keyboard.press("End");
  await expect.poll(focused).toBe(2999);
  await page.keyboard.press("Home");
  const first = await focused();
  assert.ok(first < 2900, `the first that is loaded: ${first}`);
  await expect.poll(visible).toBe(true);
  await page.keyboard.press("ArrowDown");
  const here = first + 1;
  await expect.poll(focused).toBe(here);
  // The web app renders only the rows near the viewport. The focused message is an exception: it stays in the DOM however
  // far the reader scrolls.
  for (const step of [9000, 9000, -30_000, 15_000]) {
    await page.evaluate((step) => (list.view.scrollTop += step), step);
    await page.waitForTimeout(250);
    await expect.poll(focused, `scrolled by ${step}`).toBe(here);
  }
  await expect.poll(async () => (await numbers(page)).length).toBeLessThanOrEqual(ROWS_MAX);
  await page.keyboard.press("ArrowDown");
  await expect.poll(focused).toBe(here + 1);
  await expect.poll(visible).toBe(true);
  const stops = page.locator("[role=log] article[tabindex='0']");
  await expect(stops, "one message is in the order of the Tab key").toHaveCount(1);
});

test("clicking a quote shows the quoted message; separators mark days and new messages", async ({ browser, on_end }) => {
  const over = (n) => (n === 1999 ? { reply_to: "m1700" } : {});
  const { page, server } = await open_list(browser, on_end, { messages: 2000, text, over });
  await scroll_up_to(page, 1650);
  await page.getByRole("button", { name: "Jump to newest" }).click();
  const quote = page.locator(`article[data-message-id="m1999"] button`, {
    hasText: "number 1700",
  });
  await quote.click();
  await page.locator(`article[data-message-id="m1700"]`).waitFor();
  await expect(page.locator(`article[data-message-id="m1700"]`)).toBeFocused();
  // The times of the 2,000 messages span eleven hours, which may include a midnight. Each date may have only one
  // separator.
  const days = await page.getByRole("separator").allInnerTexts();
  assert.equal(new Set(days).size, days.length);
  server.post({ uid: "other", from: "other" });
  await page.getByRole("button", { name: "1 new message" }).click();
  await expect.poll(() => page.getByRole("separator").allInnerTexts()).toContain("New");
});

test("neither a toast nor a draft of many lines covers the newest message", async ({ browser, on_end }) => {
  const { page, server } = await open_list(browser, on_end, { messages: 100, text });
  // The toast would close by itself, on a busy machine even before it is measured.
  await page.clock.setFixedTime(Date.now());
  server.say({ type: "signed_in", device: "chat-tui", address: "10.0.0.7" });
  const toast = page.getByText("has signed in as you.");
  await toast.waitFor();
  await expect(async () => {
    const newest = await page.locator('article[data-message-id="m99"]').boundingBox();
    const shown = await toast.boundingBox();
    const field = await composer(page).boundingBox();
    assert.ok(newest.y + newest.height <= shown.y && shown.y + shown.height <= field.y);
  }, "the newest message, the toast and the composer follow each other").toPass();
  await page.getByRole("button", { name: "Close this notice" }).click();
  await toast.waitFor({ state: "detached" });

  await composer(page).focus();
  for (let line = 0; line < 8; line++) {
    await page.keyboard.press("Shift+Enter");
    await page.evaluate(() => list.painted().then(list.frame));
    const below = await page.evaluate(() => list.view.scrollHeight - list.view.scrollTop - list.view.clientHeight);
    assert.ok(below < 2, `${below} pixels are below the view after ${line + 1} line ends`);
  }
});

test("a room with many unread messages opens at the first of them, with its line", async ({ browser, on_end }) => {
  const lobby = { room: "lobby", membership: "member", count: 900, mentions: 0, first: { id: "m1100", ts: 1 }, last: 1 };
  const respond = ({ type }) => (type === "unread" ? { type, rooms: [lobby], since: { "n1-aaaa2222": 2000 } } : undefined);
  const { page } = await open_list(browser, on_end, { messages: 2000, text, respond }, { opens_at: "m1100" });
  const button = page.getByRole("button", { name: "First new message" });
  const first = page.locator('article[data-message-id="m1100"]');
  await first.waitFor();
  await expect
    .poll(
      () =>
        page.evaluate(() => {
          const line = [...list.view.querySelectorAll("[role=separator]")].find((one) => one.textContent === "New");
          const top = line?.getBoundingClientRect().top ?? -1;
          return top > 0 && top < innerHeight && line.nextElementSibling.dataset.messageId === "m1100";
        }),
      "the line is in view",
    )
    .toBe(true);
  await page.getByRole("button", { name: "900 new messages" }).click();
  await page.locator('article[data-message-id="m1999"]').waitFor();
  await expect(button, "the reader has seen the line").toHaveCount(0);
});

test("messages are numbered for screen readers if the whole room is loaded", async ({ browser, on_end }) => {
  const { page, server } = await open_list(browser, on_end, { messages: 3, text });
  await expect.poll(() => positions(page), "they are numbered").toEqual(["1/3", "2/3", "3/3"]);
  server.post();
  await expect.poll(() => positions(page), "one more").toEqual(["1/4", "2/4", "3/4", "4/4"]);
});

/** Returns the position of each rendered message as a screen reader gets it, such as `1/3`, or `/` for none. */
function positions(page) {
  return page.locator("article").evaluateAll((rows) => rows.map((row) => [row.ariaPosInSet, row.ariaSetSize].join("/")));
}

/** Scrolls up until the page contains the message with that number. */
async function scroll_up_to(page, number) {
  await expect(async () => {
    await page.evaluate(() => (list.view.scrollTop -= 1500));
    await page.waitForTimeout(60);
    expect(Math.min(...(await numbers(page)))).toBeLessThanOrEqual(number);
  }).toPass({ timeout: 30_000 });
}
