// Tests that all tabs of one browser share the same user and the same state, and that closing one tab loses nothing in
// the others.

import assert from "node:assert/strict";

import { join_as, messages, room_is_open, say, say_and_wait, show_all } from "./support/browser.mjs";
import { article, complaints, connection, enter, in_settings, is, shows, sign_out } from "./support/page-checks.mjs";
import { stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser, { is_restartable: true })));
test.afterAll(() => chat?.close());

/** Opens another tab of the same browser in the same room. */
async function another(page, search = "") {
  const tab = await page.context().newPage();
  await tab.goto(new URL(search, chat.url).href + new URL(page.url()).hash);
  await is(tab, search === "" ? "online" : "polling");
  await room_is_open(tab);
  return tab;
}

/** Opens the web app with the room in its URL, and logs in as `name`. */
async function in_room(browser, name, room, options) {
  const page = await join_as(browser, `${chat.url}#${room}`, name, options);
  await page.getByRole("heading", { name: room }).waitFor();
  return page;
}

const composer = (page) => page.getByRole("textbox", { name: "Message" });

async function join(page, name) {
  await page.getByRole("textbox", { name: "Your name" }).fill(name);
  await page.getByRole("button", { name: "Join" }).click();
}

const is_user = (page, name) =>
  page.getByRole("list", { name: "People" }).locator("li", { hasText: "(you)" }).getByText(name).waitFor();

/** Runs in the page. Each sound consists of two tones. */
function count_tones() {
  globalThis.tones = 0;
  const start = OscillatorNode.prototype.start;
  OscillatorNode.prototype.start = function (...args) {
    globalThis.tones++;
    return start.apply(this, args);
  };
}

test("the tabs of one browser sign in and out together, are one user, and show the same messages", async ({ browser }) => {
  const context = await browser.newContext({ viewport: { width: 1200, height: 800 } });
  const first = await context.newPage();
  const second = await context.newPage();
  const tabs = [first, second];
  for (const page of tabs) await page.goto(chat.url);
  await join(second, "lea");
  for (const page of tabs) {
    await is(page, "online");
    await is_user(page, "lea");
  }
  await sign_out(second);
  for (const page of tabs) await page.getByRole("textbox", { name: "Your name" }).waitFor();
  await join(first, "ann");
  for (const page of tabs) {
    await room_is_open(page);
    await is_user(page, "ann");
  }

  const seen = tabs.map(complaints);
  const bob = await join_as(browser, chat.url, "bob");
  await say_and_wait(second, "from the second");
  await say_and_wait(first, "from the first");
  await say(bob, "from bob");
  const said = ["from the second", "from the first", "from bob"];
  for (const page of [first, second, bob]) await shows(page, said);
  // Both tabs belong to one user: the list of people shows this user once, and closing a tab does not count as leaving.
  await expect(bob.getByRole("list", { name: "People" }).getByText("ann")).toHaveCount(1);
  await second.close();
  await say(first, "after closing");
  await shows(bob, [...said, "after closing"]);
  await expect(bob.getByText(/ann (joined|left)/)).toHaveCount(0);
  assert.deepEqual(seen.flat(), []);
});

test("closing tabs while all of them send loses and repeats no message", async ({ browser }) => {
  const pages = [await in_room(browser, "cid", "five")];
  for (let i = 0; i < 4; i++) pages.push(await another(pages[0]));
  const reader = await in_room(browser, "dot", "five");
  for (const page of [...pages, reader]) await show_all(page);
  const said = [];
  for (let round = 0; pages.length > 1; round++) {
    // Every tab sends a message, and one tab closes before the responses arrive.
    const texts = await Promise.all(
      pages.map(async (page, i) => {
        const text = `round ${round} tab ${i}`;
        // Sets the text in one step instead of typing it. Tabs share their draft and all write at the same time here,
        // so another tab could replace the text between two key presses.
        await composer(page).evaluate((area, text) => {
          area.value = text;
          area.dispatchEvent(new InputEvent("input", { bubbles: true }));
          area.dispatchEvent(
            new KeyboardEvent("keydown", {
              key: "Enter",
              bubbles: true,
              cancelable: true,
            }),
          );
        }, text);
        return text;
      }),
    );
    said.push(...texts);
    await pages.pop().close();
    const late = `round ${round} late`;
    await say(pages[0], late);
    said.push(late);
    await expect(async () => {
      const shown = (await messages(reader)).map((m) => m.text.split("\n")).flat();
      assert.deepEqual(
        said.filter((text) => !shown.includes(text)),
        [],
      );
    }, "all of it is there").toPass();
  }
  for (const page of [...pages, reader]) {
    await expect(async () => {
      const shown = (await messages(page)).filter((m) => m.text.includes("round "));
      assert.deepEqual(
        said.map((text) => shown.filter((m) => m.text.split("\n").includes(text)).map((m) => m.status)),
        said.map(() => ["sent"]),
      );
      assert.equal(new Set(shown.map((m) => m.id)).size, said.length);
    }, "each is there once, and sent").toPass();
  }
});

test("two tabs, of which one polls, share settings, messages, drafts and rooms, and only the last used one plays sounds", async ({ browser, on_end }) => {
  const first = await in_room(browser, "eli", "follow", { colorScheme: "light" });
  const second = await another(first, "?transport=poll");
  const tabs = [first, second];
  for (const page of tabs) await page.evaluate(count_tones);
  const tones = () => Promise.all(tabs.map((page) => page.evaluate(() => globalThis.tones)));
  await in_settings(second, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(first.locator("html")).toHaveAttribute("data-theme", "dark");
  await in_settings(first, (dialog) => dialog.getByRole("checkbox", { name: "Sound" }).check());
  await expect.poll(tones, "a sample is heard").toEqual([2, 0]);
  await in_settings(second, (dialog) => dialog.getByRole("checkbox", { name: "Sound", checked: true }).waitFor());

  await composer(first).pressSequentially("a thought, half");
  await expect(composer(second)).toHaveValue("a thought, half");
  // When a draft arrives from the other tab, the cursor keeps its position in the text.
  await composer(second).evaluate(
    (area) => (area.focus(), area.setSelectionRange(2, 2)),
  );
  await composer(first).pressSequentially(" and more");
  await expect(composer(second)).toHaveValue("a thought, half and more");
  await expect
    .poll(() => composer(second).evaluate((area) => [area.selectionStart, area.selectionEnd]))
    .toEqual([2, 2]);
  await composer(second).press("Enter");
  await expect(composer(first)).toHaveValue("");
  await shows(first, ["a thought, half and more"]);
  await say(first, "not polled");
  for (const page of tabs) await shows(page, ["a thought, half and more", "not polled"]);

  await enter(second, "follow-2");
  await room_link(first, "follow-2").waitFor();
  await expect(first.getByRole("heading", { name: "follow", exact: true })).toHaveCount(1);
  const fae = await chat.writer("fae", "follow-2");
  on_end(fae.close);
  await room_link(second, "follow").first().click();
  await second.getByRole("heading", { name: "follow", exact: true }).waitFor();
  await fae.send("not read yet");
  for (const page of tabs) await room_link(page, /follow-2.*1/).waitFor();
  await expect.poll(tones, "the last used tab plays the sound").toEqual([2, 2]);
  await room_link(second, "follow-2").click();
  await expect(first).toHaveTitle(/^follow /);
  await second.getByRole("button", { name: "Set a topic" }).click();
  await second.getByRole("textbox", { name: "Topic" }).fill("the same for all");
  await second.keyboard.press("Enter");
  await room_link(first, "follow-2").click();
  await first.getByText("the same for all").waitFor();
  await say(second, "/leave");
  // Only the rooms that the user is not in say how many people are online.
  await room_link(first, "follow-2").filter({ hasText: "online" }).waitFor();
  await expect(room_link(first, "follow-2")).toHaveCount(1);
});

test("all tabs reconnect after a restart, and one shows and sends the unsent messages of those that close", async ({ browser }) => {
  const first = await in_room(browser, "ian", "left-over");
  const second = await another(first);
  const third = await another(first);
  const tabs = [first, second, third];
  await chat.bridge().stop();
  for (const page of tabs) await expect(connection(page)).not.toHaveAttribute("data-state", "online");
  await chat.start_bridge();
  for (const page of tabs) await is(page, "online");
  for (const [at, page] of tabs.entries()) await say_and_wait(page, `back ${at}`);
  for (const page of tabs) await shows(page, ["back 0", "back 1", "back 2"]);

  await chat.bridge().kill();
  for (const page of tabs) await is(page, "offline");
  await say(first, "written in the first");
  await say(second, "written in the second");
  for (const page of tabs) {
    for (const text of ["written in the first", "written in the second"]) {
      await article(page, text)
        .and(page.locator('[data-status="pending"]'))
        .waitFor();
    }
  }
  await first.close();
  await second.close();
  await chat.start_bridge();
  await is(third, "online");
  // The browser may report the closed tabs in either order, and each tab's messages are sent when it does.
  for (const text of ["written in the first", "written in the second"]) await shows(third, [text]);
  await expect
    .poll(() => third.evaluate(() => Object.keys(localStorage).filter((key) => key.includes("deed")).length))
    .toBe(0);
});
