// Tests that all tabs of one browser share the same user and the same state, and that closing one tab loses nothing in
// the others.

import assert from "node:assert/strict";

import { join_as, messages, room_is_open, say, say_and_wait, show_all } from "./support/browser.mjs";
import { lasting_address, start, workspace } from "./support/programs.mjs";
import { article, complaints, connection, enter, in_settings, is, shows, sign_out } from "./support/page-checks.mjs";
import { expect, test } from "./support/test.mjs";

let space, node, web, url;

test.beforeAll(async () => {
  space = workspace();
  const args = [
    "--name",
    "n1",
    "--listen",
    "127.0.0.1:0",
    "--peer",
    "127.0.0.1:0",
    "--rate",
    "0",
  ];
  node = await start(
    "chat-node",
    [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret],
    space,
  );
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
    [
      "--listen",
      listen,
      "--node",
      node.ready.nodes[0].listen,
      "--secret-file",
      space.secret,
    ],
    space,
  );

/** Opens another tab of the same browser in the same room. */
async function another(page, search = "") {
  const tab = await page.context().newPage();
  await tab.goto(new URL(search, url).href + new URL(page.url()).hash);
  await is(tab, search === "" ? "online" : "polling");
  await room_is_open(tab);
  return tab;
}

/** Opens the page with the room in its URL, and logs in as `name`. */
async function in_room(browser, name, room, options) {
  const page = await join_as(browser, `${url}#${room}`, name, options);
  await page.getByRole("heading", { name: room }).waitFor();
  return page;
}

const composer = (page) => page.getByRole("textbox", { name: "Message" });
const room_link = (page, name) =>
  page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name });

test("two tabs of one browser are one user and show the same messages", async ({ browser }) => {
  const first = await in_room(browser, "ann", "two");
  const second = await another(first);
  const seen = [first, second].map(complaints);
  const bob = await in_room(browser, "bob", "two");
  await say_and_wait(second, "from the second");
  await say_and_wait(first, "from the first");
  await say(bob, "from bob");
  for (const page of [first, second, bob])
    await shows(page, ["from the second", "from the first", "from bob"]);
  // Both tabs belong to one user: the list of people shows this user once, and closing a tab does not count as leaving.
  await expect(bob.getByRole("list", { name: "People" }).getByText("ann")).toHaveCount(1);
  await second.close();
  await say(first, "after closing");
  await shows(bob, [
    "from the second",
    "from the first",
    "from bob",
    "after closing",
  ]);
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

test("theme, sound, drafts, rooms and read messages are synchronized between tabs", async ({ browser }) => {
  const first = await in_room(browser, "eli", "follow", { colorScheme: "light" });
  const second = await another(first);
  await in_settings(first, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(second.locator("html")).toHaveAttribute("data-theme", "dark");
  await in_settings(second, (dialog) => dialog.getByRole("checkbox", { name: "Sound" }).check());
  await in_settings(first, (dialog) => dialog.getByRole("checkbox", { name: "Sound", checked: true }).waitFor());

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

  await enter(second, "follow-2");
  await room_link(first, "follow-2").waitFor();
  await expect(first.getByRole("heading", { name: "follow", exact: true })).toHaveCount(1);
  const fae = await in_room(browser, "fae", "follow-2");
  await room_link(second, "follow").first().click();
  await second.getByRole("heading", { name: "follow", exact: true }).waitFor();
  await say(fae, "not read yet");
  for (const page of [first, second])
    await room_link(page, /follow-2.*1/).waitFor();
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

test("only the tab that was last used plays the notification sound", async ({ browser }) => {
  const first = await in_room(browser, "gil", "sounds");
  const second = await another(first);
  const third = await another(first);
  const tabs = [first, second, third];
  for (const page of tabs) {
    await page.evaluate(() => {
      globalThis.tones = 0;
      const start = OscillatorNode.prototype.start;
      OscillatorNode.prototype.start = function (...args) {
        globalThis.tones++;
        return start.apply(this, args);
      };
    });
  }
  const tones = () =>
    Promise.all(tabs.map((page) => page.evaluate(() => globalThis.tones)));
  await in_settings(first, (dialog) => dialog.getByRole("checkbox", { name: "Sound" }).check());
  // Switching the sound on plays it once. It consists of two tones.
  await expect.poll(async () => (await tones())[0], "a sample is heard").toBe(2);
  await first.evaluate(() => (globalThis.tones = 0));
  for (const page of tabs)
    await in_settings(page, (dialog) => dialog.getByRole("checkbox", { name: "Sound", checked: true }).waitFor());
  await second.getByRole("heading", { name: "sounds" }).click();
  await enter(second, "elsewhere");
  const hue = await in_room(browser, "hue", "sounds");
  await say(hue, "listen");
  for (const page of [first, third]) await article(page, "listen").waitFor();
  await expect.poll(async () => (await tones())[1], "it is heard").toBe(2);
  await expect.poll(tones).toEqual([0, 2, 0]);
});

test("unsent messages of a closed tab are shown and sent by another tab", async ({ browser }) => {
  const first = await in_room(browser, "ian", "left-over");
  const second = await another(first);
  const third = await another(first);
  await web.kill();
  for (const page of [first, second, third]) await is(page, "offline");
  await say(first, "written in the first");
  await say(second, "written in the second");
  for (const page of [first, second, third]) {
    for (const text of ["written in the first", "written in the second"]) {
      await article(page, text)
        .and(page.locator('[data-status="pending"]'))
        .waitFor();
    }
  }
  await first.close();
  await second.close();
  web = await bridge(web.ready.web);
  await is(third, "online");
  await shows(third, ["written in the first", "written in the second"]);
  await expect
    .poll(() => third.evaluate(() => Object.keys(localStorage).filter((key) => key.includes("deed")).length))
    .toBe(0);
});

test("all tabs reconnect after the bridge restarts", async ({ browser }) => {
  const first = await in_room(browser, "jan", "restart");
  const pages = [first, await another(first), await another(first)];
  await web.stop();
  for (const page of pages)
    await expect(connection(page)).not.toHaveAttribute("data-state", "online");
  web = await bridge(web.ready.web);
  for (const page of pages) await is(page, "online");
  for (const [n, page] of pages.entries()) {
    await say(page, `back ${n}`);
    await article(page, `back ${n}`)
      .and(page.locator('[data-status="sent"]'))
      .waitFor();
  }
  for (const page of pages) await shows(page, ["back 0", "back 1", "back 2"]);
});

test("signing in or out in one tab affects all tabs", async ({ browser }) => {
  const context = await browser.newContext();
  const [first, second] = [await context.newPage(), await context.newPage()];
  for (const page of [first, second]) await page.goto(url);
  await second.getByRole("textbox", { name: "Your name" }).fill("lea");
  await second.getByRole("button", { name: "Join" }).click();
  for (const page of [first, second]) {
    await is(page, "online");
    await page
      .getByRole("list", { name: "People" })
      .locator("li", { hasText: "(you)" })
      .getByText("lea")
      .waitFor();
  }
  await sign_out(second);
  for (const page of [first, second])
    await page.getByRole("textbox", { name: "Your name" }).waitFor();
  // Another user logs in, and both tabs switch to that user.
  await first.getByRole("textbox", { name: "Your name" }).fill("max");
  await first.getByRole("button", { name: "Join" }).click();
  await second
    .getByRole("list", { name: "People" })
    .locator("li", { hasText: "(you)" })
    .getByText("max")
    .waitFor();
});

test("a polling tab shares messages and the theme with other tabs", async ({ browser }) => {
  const first = await in_room(browser, "nat", "mixed", { colorScheme: "light" });
  const second = await another(first, "?transport=poll");
  await say_and_wait(second, "polled");
  await say(first, "not polled");
  for (const page of [first, second])
    await shows(page, ["polled", "not polled"]);
  await in_settings(second, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(first.locator("html")).toHaveAttribute("data-theme", "dark");
});
