// Tests that people find things again in the web app: where they stopped reading, old messages, saved ones, and their
// rooms.

import assert from "node:assert/strict";

import { room_is_open, say } from "./support/browser.mjs";
import { room_menu } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article } from "./support/stack.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

async function from_menu(page, text, item) {
  await page.getByRole("log").locator("article", { hasText: text }).hover();
  await page.getByRole("button", { name: "More actions" }).click();
  await page.getByRole("menuitem", { name: item }).click();
}

test("reading goes on where it stopped, a jump reads one message, and a mark outlasts a reload", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya", "lobby", "dev");
  const ivo = await team.member("ivo", "dev");
  const page = await team.sign_in("maya");
  for (let n = 0; n < 90; n++) await ivo.send(n === 88 ? "@maya item 88." : `item ${n}.`);
  const counts = async () => (await maya.ask({ type: "unread", room: "dev" })).rooms[0];

  await page.getByRole("button", { name: "Mentions and replies" }).click();
  await page.getByRole("complementary", { name: "Mentions and replies" }).getByText("item 88.").click();
  await until("the mention is read", async () => (await counts()).mentions === 0);
  await page.getByRole("button", { name: "89 new messages" }).waitFor();

  await page.getByRole("button", { name: "First new message" }).click();
  await until("the first screen is read", async () => (await counts()).count < 89);
  await room_link(page, "lobby").click();
  const { count, first } = await counts();
  assert.ok(count > 40, `${count} are unread`);
  await room_link(page, `dev ${count} unread`).click();
  await page.locator(`[data-new-line] + [data-message-id="${first.id}"]`).waitFor();

  await page.getByRole("button", { name: /new messages$/ }).click();
  await page.getByRole("button", { name: "Mark as read" }).click();
  await until("all is read", async () => (await counts()).count === 0);
  await from_menu(page, "item 89.", "Mark as unread");
  await page.getByRole("button", { name: "1 new message" }).waitFor();
  await page.reload();
  await page.getByRole("button", { name: "1 new message" }).waitFor();
  assert.equal((await counts()).count, 1);
});

for (const place of ["room", "thread"])
  test(`sending or skipping to the end of a ${place} reads nothing unseen, and a key and a button lead back`, async ({ browser, on_end }) => {
    const team = await empty_team(browser, on_end);
    const maya = await team.member("maya", "lobby", "dev");
    const ivo = await team.member("ivo", "dev");
    const in_thread = place === "thread";
    const question = await maya.send("why?", { room: "dev" });
    const page = await team.sign_in("maya");
    for (let n = 0; n < 180; n++) await ivo.send(`item ${n}.`, in_thread ? { reply_to: question.id } : {});
    const unread = async () => {
      if (in_thread) {
        const state = await maya.ask({ type: "thread_state", id: question.id });
        return { count: state.unread, id: state.first_unread };
      }
      const [room] = (await maya.ask({ type: "unread", room: "dev" })).rooms;
      return { count: room.count, id: room.first?.id };
    };
    const view = in_thread ? page.getByRole("complementary", { name: "Thread" }) : page.getByRole("main");
    const open = async () => {
      await room_link(page, "dev").click();
      if (in_thread) await page.getByRole("button", { name: /\d+\+? replies/ }).first().click();
    };
    const send = async (text) => {
      await view.getByRole("textbox").or(view.getByRole("combobox")).pressSequentially(`${text}\n`);
      await expect(view.locator("article[data-status=sent]", { hasText: text })).toBeInViewport();
    };
    const reads_on = async (action) => {
      const before = await unread();
      assert.ok(before.count > 20, `${before.count} are unread`);
      await action();
      await expect(view.locator(`article[data-message-id="${before.id}"]`)).toBeInViewport();
      await until("one more screen is read", async () => (await unread()).count < before.count);
    };

    await reads_on(open);
    await send("on it");
    await view.getByTitle(/^Back to the unread/).waitFor();
    await reads_on(() => page.keyboard.press("Alt+u"));
    await send("still on it");
    await reads_on(() => view.getByTitle(/^Back to the unread/).click());

    const scroller = view.locator("[role=log], [data-messages]");
    // The scrollbar's end moves down while newer messages are loaded.
    await expect(async () => {
      await scroller.evaluate((element) => element.scrollTo(0, element.scrollHeight));
      await expect(view.locator("article", { hasText: "still on it" })).toBeInViewport({ timeout: 500 });
    }).toPass();
    await view.getByTitle(/^Back to the unread/).waitFor();
    await reads_on(() => page.keyboard.press("Alt+u"));
    await view.locator(`article[data-message-id="${(await unread()).id}"]`).press("End");
    await view.getByTitle(/^Back to the unread/).waitFor();
    await reads_on(() => page.keyboard.press("Alt+u"));

    await room_link(page, "lobby").click();
    await reads_on(open);
  });

test("search finds a room that the user has left, and a saved message has its reminder", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya", "apollo", "lobby");
  await maya.send("Migrations run at night: https://example.org/plan");
  await maya.ask({ type: "leave", room: "apollo" });
  const page = await team.sign_in("maya");
  await say(page, "/search migration from:me has:link after:2020-01-01");
  await page.getByRole("button", { name: /maya in #apollo/ }).click();
  await article(page, "Migrations run").waitFor();
  await page.getByRole("button", { name: "Close search" }).click();

  await from_menu(page, "Migrations run", "Remind me…");
  await page.getByRole("button", { name: "In 2 hours" }).click();
  await article(page, "Migrations run").hover();
  await page.getByRole("toolbar", { name: "Actions for this message" }).getByText("Saved").waitFor();
  await page.getByRole("button", { name: "Saved", exact: true }).click();
  const saved = page.getByRole("complementary", { name: "Saved" });
  await saved.getByRole("button", { name: /^Reminder: / }).waitFor();
  await saved.getByRole("link", { name: "example.org/plan" }).waitFor();
  await saved.getByRole("button", { name: "Remove" }).click();
  await saved.getByText("Only you see this list.").waitFor();
  await saved.getByRole("button", { name: "Notes to yourself" }).click();
  await say(page, "buy milk");
  await page.locator("article[data-status=sent]", { hasText: "buy milk" }).waitFor();
  assert.equal((await maya.ask({ type: "history", room: "@maya" })).messages.length, 1);
});

test("among 40 rooms a mention is never out of sight, and favourites and muting follow the user", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const rooms = Array.from({ length: 40 }, (_, n) => `room-${n + 10}`);
  const maya = await team.member("maya", "lobby", ...rooms);
  const lena = await team.member("lena", "room-30");
  const page = await team.sign_in("maya");
  const listed = page.getByRole("navigation", { name: "Rooms" }).getByRole("link");
  await room_link(page, "room-49").waitFor();
  await lena.send("can you call me?", { room: "@maya" });
  await lena.ask({ type: "join", room: "room-48" });
  await lena.send("@maya down here", { room: "room-48" });
  await page.getByRole("button", { name: "Unread below: #room-48" }).click();
  await expect(room_link(page, "room-48")).toBeFocused();
  await page.getByRole("button", { name: "Unread above: @lena" }).waitFor();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "room-49" }).waitFor();
  await room_menu(page, "Add to favourites");
  await page.getByRole("heading", { name: "Favourites" }).waitFor();

  await page.getByRole("button", { name: "Rooms", exact: true }).click();
  await lena.send("@maya look");
  await room_link(page, "room-30").waitFor();
  await expect(listed).toHaveCount(4);

  // An earlier version of the web app has muted a room in this browser.
  await page.addInitScript(() => {
    localStorage.setItem("chat.muted", '["room-11"]');
    localStorage.removeItem("chat.moved");
  });
  await page.reload();
  await room_is_open(page);
  await until("the node has the muted room", async () => (await maya.ask({ type: "preferences" })).muted.join() === "room-11");
  const other = await team.sign_in("maya");
  await other.getByRole("heading", { name: "Favourites" }).waitFor();
  await other.getByRole("button", { name: "Unread only" }).click();
  await room_link(other, "room-49").waitFor({ state: "detached" });
  await room_link(other, "room-30").waitFor();
});

test("Shift+Esc says what it has read, and Undo makes it unread again", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya", "lobby", "dev");
  const ivo = await team.member("ivo", "dev");
  const page = await team.sign_in("maya");
  for (const text of ["one", "two"]) await ivo.send(text);
  await room_link(page, "dev 2 unread").waitFor();
  await page.keyboard.press("Shift+Escape");
  await page.getByText("Marked 1 room as read.").waitFor();
  await room_link(page, /^dev$/).waitFor();
  await page.getByRole("button", { name: "Undo" }).click();
  await room_link(page, "dev 2 unread").waitFor();
});
