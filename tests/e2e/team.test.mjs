// Tests a team's day in the web app: unread messages, mentions, threads, pins, links, conversations and members.

import assert from "node:assert/strict";

import { credential } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { complaints, in_settings, room_menu } from "./support/page-checks.mjs";
import { article, composer } from "./support/stack.mjs";
import { DESKTOP, empty_team, room_link, show_rooms, team_at_work, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

const heading = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();
const in_room = (page, text) => page.getByRole("log").locator("article", { has: page.locator(".message-text", { hasText: text }) });

async function message_menu(page, text, item) {
  await in_room(page, text).hover();
  await page.getByRole("button", { name: "More actions" }).click();
  await page.getByRole("menuitem", { name: item, exact: true }).click();
}

test("a room opens at its first unread message, and all devices agree on what is unread", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya", "dev");
  const ivo = await team.member("ivo", "dev");
  for (let n = 1; n <= 80; n++) await ivo.send(`news ${n}.`);
  const laptop = await team.sign_in("maya");
  const phone = await team.sign_in("maya", TOUCH_PHONE);
  const complained = complaints(laptop);
  await show_rooms(phone);
  await room_link(phone, "dev 80 unread").waitFor();

  await laptop.getByRole("button", { name: "Next unread" }).click();
  await expect
    .poll(async () => (await in_room(laptop, "news 1.").boundingBox())?.y, "the first unread message is in view")
    .toBeGreaterThan(0);
  await expect(composer(laptop)).toBeFocused();
  await ivo.send("news 81, for @maya");
  await room_link(phone, "dev @1 mention of you").waitFor();
  // The number falls as soon as the messages on the screen count as read.
  await laptop.getByRole("button", { name: /\d+ new messages/ }).click();
  await laptop.getByRole("button", { name: "Mark as read" }).click();
  await room_link(phone, /^dev$/).waitFor();

  await message_menu(laptop, "news 79.", "Mark as unread");
  for (const page of [laptop, phone]) await room_link(page, "dev").getByTitle("1 mention of you, 3 unread").waitFor();
  await tap(phone.getByRole("button", { name: "Mark all read" }));
  await room_link(laptop, /^dev$/).waitFor();

  await room_menu(laptop, "Leave room");
  await room_link(phone, /^dev$/).waitFor({ state: "detached" });
  assert.deepEqual(complained, []);
});

test("mentions arrive from all rooms, and one view lists those that the user may still read", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  const maya = await team.sign_in("maya");
  for (const name of ["incident @", "dev 2 unread", "ops @1", "ivo, lena 1 unread", "noor 1 unread"]) await room_link(maya, name).waitFor();
  await maya.getByRole("button", { name: "Dismiss ops" }).click();
  await room_link(maya, "ops @1").waitFor({ state: "detached" });

  await maya.getByRole("button", { name: /^Mentions and replies \d unread$/ }).click();
  const mentions = maya.getByRole("complementary", { name: "Mentions and replies" });
  await mentions.getByRole("button", { name: /replied in #incident.*since noon/ }).click();
  await heading(maya, "incident");
  await maya.locator("aside [aria-current]", { hasText: "since noon" }).waitFor();
  await maya.getByRole("button", { name: "Close thread" }).click();
  await team.lena.send("@room we are back");
  await mentions.getByText("we are back").waitFor();

  await composer(maya).fill("@noor can you help?");
  await maya.getByText("noor is not in this room").waitFor();
  await maya.getByRole("button", { name: "Add noor" }).click();
  await mentions.getByRole("button", { name: "Close" }).click();
  const people = maya.getByRole("list", { name: "People" });
  await people.getByRole("button", { name: "noor offline" }).waitFor();
  await people.getByRole("button", { name: "Lena Berg on call" }).waitFor();
  team.lena.close();
  await people.getByRole("button", { name: /^Lena.*offline/ }).waitFor();
  await expect(maya.getByRole("log").getByText(/offline|left/)).toHaveCount(0);

  await test.step("the open list drops a private room's text after an expulsion, and after a ban", async () => {
    const { ivo } = team;
    for (const room of ["&leads", "&pay"]) {
      await ivo.ask({ type: "create", room });
      await ivo.ask({ type: "member", room, user: "maya", on: true });
      await ivo.ask({ type: "join", room });
      await ivo.send(`@maya a secret of ${room.slice(1)}`, { room });
    }
    for (const room of ["&leads", "&pay"]) await room_link(maya, room).waitFor();
    await maya.getByRole("button", { name: /^Mentions and replies/ }).click();
    const secret = (room) => mentions.getByText(`secret of ${room}`);
    await secret("leads").waitFor();
    await ivo.ask({ type: "member", room: "&leads", user: "maya", on: false });
    await secret("leads").waitFor({ state: "detached" });
    await secret("pay").waitFor();
    team.people("user", "ban", "maya", "--yes");
    await secret("pay").waitFor({ state: "detached" });
  });
});

test("a thread has its own composer, and its replies stay out of the room", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  const maya = await team.sign_in("maya", DESKTOP, `${team.url}#incident`);
  await maya.getByRole("button", { name: /2 replies.*Lena Berg and ivo/ }).click();
  const thread = maya.getByRole("complementary", { name: "Thread" });
  await thread.getByText("roll back").waitFor();
  await expect(thread.locator("article")).toHaveCount(3);
  await maya.keyboard.type("Agreed");
  await maya.keyboard.press("Enter");
  await article(thread, "Agreed").and(maya.locator("[data-status=sent]")).waitFor();
  await maya.getByRole("button", { name: "3 replies" }).waitFor();
  await maya.keyboard.press("ArrowUp");
  await maya.keyboard.type(", now");
  await maya.keyboard.press("Enter");
  await article(thread, "Agreed, now").getByText("(edited)").waitFor();
  await maya.keyboard.press("Escape");
  await thread.waitFor({ state: "detached" });

  await expect(in_room(maya, /roll back|since noon|Agreed/)).toHaveCount(0);
  await team.ivo.send("One more thing", { reply_to: (await team.lena.send("And the cache?")).id });
  await in_room(maya, "And the cache?").getByRole("button", { name: "1 reply" }).waitFor();
  await in_room(maya, "One more thing").waitFor({ state: "detached" });
  await room_link(maya, /^incident$/).waitFor();
});

test("a pin is listed from the heading, and a link opens its message after signing in", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  const maya = await team.sign_in("maya", { ...DESKTOP, permissions: ["clipboard-read", "clipboard-write"] }, `${team.url}#incident`);
  await maya.getByRole("button", { name: "Pinned messages" }).click();
  const pins = maya.getByRole("complementary", { name: "Pinned messages" });
  await message_menu(maya, "Which version", "Pin");
  await pins.getByRole("listitem").filter({ hasText: "Which version" }).getByRole("button", { name: "Unpin" }).click();
  await pins.getByText("Which version").waitFor({ state: "detached" });

  await message_menu(maya, "Which version", "Copy link");
  await maya.getByText("Copied.").waitFor();
  const link = await maya.evaluate(() => navigator.clipboard.readText());
  for (let n = 0; n < 60; n++) await team.ivo.send(`later ${n}`);
  const noor = await team.sign_in("noor", DESKTOP, link);
  await heading(noor, "incident");
  await expect(in_room(noor, "Which version")).toBeFocused();

  await room_link(maya, "dev").click();
  await say(maya, `see ${link}`);
  await in_room(maya, "see").getByRole("link").click();
  await heading(maya, "incident");
});

test("picking people finds their conversation again, and the switcher finds who is offline", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  const maya = await team.sign_in("maya", TOUCH_PHONE);
  await show_rooms(maya);
  await tap(maya.getByRole("button", { name: "New direct message" }));
  for (const name of ["lena", "ivo"]) await tap(maya.getByRole("option", { name }));
  await tap(maya.getByRole("button", { name: "Open conversation" }));
  await heading(maya, "ivo, lena");
  await in_room(maya, "write the report").waitFor();

  await say(maya, "/msg ivo,nobody hello");
  await maya.getByTestId("note").getByText("nobody").waitFor();
  await expect(composer(maya)).toHaveValue("/msg ivo,nobody hello ");
  await say(maya, "/msg ivo,noor hello");
  await heading(maya, "ivo, noor");
  await in_room(maya, "hello").and(maya.locator('[data-status="sent"]')).waitFor();

  const noor = await team.sign_in("noor");
  await room_link(noor, "ivo, maya 1 unread").waitFor();
  team.lena.close();
  await expect(async () => {
    await noor.reload();
    await noor.getByRole("button", { name: "Jump to…" }).click();
    await noor.getByRole("combobox").fill("lena");
    await expect(noor.getByRole("option").first()).toHaveText(/lena.*offline/s, { timeout: 5000 });
  }, "lena is found, offline").toPass({ timeout: 45_000 });
});

test("the settings follow the user, and an app's messages are marked", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  const laptop = await team.sign_in("maya");
  const other = await team.sign_in("maya");
  await say(laptop, "/status --for 1h lunch");
  await laptop.getByRole("list", { name: "People" }).getByText("lunch").waitFor();
  await in_settings(laptop, async (dialog) => {
    await dialog.getByRole("button", { name: "Account" }).click();
    await expect(dialog.getByLabel("Clear it")).toHaveValue("keep");
    await dialog.getByLabel("Full name").fill("Maya Lind");
    await dialog.getByLabel("Keywords").fill("deploy");
    await dialog.getByRole("button", { name: "Save" }).click();
    await dialog.getByText("Saved.").waitFor();
  });
  await other.getByRole("list", { name: "People" }).getByText("Maya Lind").waitFor();
  await team.ivo.send("We deploy at four", { room: "dev" });
  await room_link(other, "dev @1").waitFor();

  await say(laptop, "/hook alerts");
  const address = await credential(laptop, "Webhook URL");
  await fetch(new URL(new URL(address).pathname, team.url), { method: "POST", body: JSON.stringify({ text: "Disk is full" }) });
  await in_room(other, "Disk is full").getByText("app", { exact: true }).waitFor();
});
