// Opens each screen of the web app once, and checks that it meets the accessibility rules and that nothing overflows
// viewports of several sizes. With `CHAT_E2E_PICTURES=1`, it also takes screenshots in the light and the dark theme for
// manual review, and writes them to `pictures/` in cargo's target folder.

import assert from "node:assert/strict";
import { join } from "node:path";

import { administer, press, settings } from "./support/administration.mjs";
import { assert_accessible } from "./support/axe.mjs";
import { join_as, say, submit_name } from "./support/browser.mjs";
import { machines, owner_in } from "./support/machines.mjs";
import { account, complaints, enter, message_action, new_private_room, room_menu } from "./support/page-checks.mjs";
import { target } from "./support/programs.mjs";
import { each_security_view } from "./support/second-factor.mjs";
import { article, composer } from "./support/stack.mjs";
import { DESKTOP, each_team_view, empty_team, room_link, show_rooms, team_at_work, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";
import { each_welcome_view, new_team } from "./support/welcome.mjs";

const TAKES_PICTURES = process.env.CHAT_E2E_PICTURES === "1";
const folder = join(target, "pictures");
const SIZES = {
  wide: { width: 1360, height: 860 },
  narrow: { width: 820, height: 900 },
  phone: { width: 390, height: 780 },
  small: { width: 320, height: 568 },
};
const ALL_SIZES = Object.keys(SIZES);
const WIDE_AND_PHONES = ["wide", "phone", "small"];
const PHONES = ["phone", "small"];

const WIDE = { viewport: SIZES.wide };
const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true };

/** Fills a room with a morning's conversation that shows every kind of content. */
async function morning(chat, mia) {
  const ann = await chat.writer("ann", "ops");
  const ben = await chat.writer("ben", "ops");
  await ann.ask({ type: "topic", room: "ops", topic: "Deploys on Tuesdays · on call this week: ben" });
  const { id } = await ann.send("Good morning! The new disks are in **n3**, it caught up in 40 s.");
  await ben.send("Nice. Was anything lost?", { reply_to: id });
  await ann.send(
    "No. What `chat status` says:\n```sh\nchat status --node localhost:9001 | grep -c linked # 2\nif [ $? -ne 0 ]; then echo \"alone\"; fi\n```\n> two copies, on two disks\n\nNext:\n- take n1 out\n- change its disks\n- [read this first](https://example.org/disks)",
  );
  await ben.ask({ type: "react", room: "ops", id, emoji: "🎉", on: true });
  await ann.ask({ type: "react", room: "ops", id, emoji: "👍", on: true });
  await ben.ask({ type: "react", room: "ops", id, emoji: "👍", on: true });
  const second = await ben.send("It is @mia who has the keys to the cabinet, in #lobby they say from ten o'clock");
  await ben.ask({ type: "edit", room: "ops", id: second.id, text: "It is @mia who has the keys to the cabinet, from ten o'clock" });
  const third = await ben.send("wrong room, sorry");
  await ben.ask({ type: "delete", room: "ops", id: third.id });
  await enter(mia, "ops");
  await say(mia, "I am there at ten. 😀");
  await say(mia, "A word that is far too long for any screen: " + "Donaudampfschifffahrtsgesellschaft".repeat(4));
  const direct = await chat.writer("zoe", "lobby");
  await direct.ask({ type: "send", room: "@mia", text: "have you got a minute?" });
  await direct.send("anybody for lunch?");
  for (const room of ["kitchen", "release-2026-with-a-rather-long-name-of-a-room"]) await ann.ask({ type: "join", room });
  await article(mia, "far too long").and(mia.locator('[data-status="sent"]')).waitFor();
  // Does not wait, because the node sends no response to a `typing` frame.
  void ann.ask({ type: "typing", room: "ops", on: true });
  await mia.getByTestId("typing").getByText(/ann/).waitFor();
}

/** Returns the visible elements that overflow the viewport. */
const outside = (page) =>
  page.evaluate(async () => {
    // Some elements move in the frame after a resize, when their observers have run.
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    const wide = document.documentElement.clientWidth;
    const clipped = (element) => element.closest("pre, .truncate *, .sr-only, [inert], [aria-hidden=true]") !== null;
    return [...document.querySelectorAll("body *")]
      .filter((element) => element.checkVisibility({ visibilityProperty: true }) && !clipped(element))
      .filter((element) => {
        const { left, right, width } = element.getBoundingClientRect();
        return width > 0 && (left < -0.5 || right > wide + 0.5);
      })
      .map((element) => element.outerHTML.slice(0, 120));
  });

async function take_pictures(page, name) {
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await page.screenshot({ path: join(folder, `${name.replace(/\W+/g, "-")}-${colorScheme}.png`) });
  }
}

/** Checks the accessibility rules in the page's own viewport, and then the fit in each of `sizes`. */
async function check(page, what, sizes = WIDE_AND_PHONES) {
  await assert_accessible(page, what);
  const own_size = page.viewportSize();
  for (const size of sizes) {
    await page.setViewportSize(SIZES[size]);
    await expect.poll(() => outside(page), `${what}, ${size}`).toEqual([]);
    if (TAKES_PICTURES) await take_pictures(page, `${what}-${size}`);
  }
  await page.setViewportSize(own_size);
}

test("the name page, a room and what opens over it", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  const mia = await join_as(browser, chat.url, "mia", WIDE);
  const complained = complaints(mia);
  await morning(chat, mia);
  await article(mia, "I am there").hover();
  await mia.getByRole("button", { name: /^React with/ }).first().click();
  await article(mia, "Good morning").first().hover();
  await check(mia, "room", ALL_SIZES);

  await article(mia, "I am there").hover();
  await message_action(mia, "Delete");
  await check(mia, "question whether to delete", ["wide"]);
  await mia.keyboard.press("Escape");
  await mia.getByRole("button", { name: "More for this room" }).click();
  await check(mia, "menu of a room", ["wide"]);
  await mia.keyboard.press("Escape");
  for (const [what, keys] of Object.entries({ switcher: "Control+k", keys: "Control+/" })) {
    await composer(mia).press(keys);
    await mia.getByRole("dialog").waitFor();
    await check(mia, what);
    await mia.keyboard.press("Escape");
    await mia.getByRole("dialog").waitFor({ state: "detached" });
  }

  await composer(mia).press("Control+Shift+F");
  const search = mia.getByRole("complementary", { name: "Search" });
  const words = search.getByRole("textbox", { name: "Words to find" });
  await search.waitFor();
  await check(mia, "help for searching", ["wide"]);
  await words.fill("caught");
  await words.press("Enter");
  await search.getByText("1 found").waitFor();
  await search.getByText("up in 40 s").waitFor();
  await check(mia, "search");
  await words.fill("before:never");
  await words.press("Enter");
  await search.getByRole("alert").waitFor();
  await check(mia, "invalid query", ["wide"]);
  await search.getByRole("button", { name: "Close search" }).click();

  await article(mia, "Good morning").first().hover();
  await mia.getByRole("button", { name: "More reactions" }).click();
  await mia.getByRole("dialog", { name: "React with" }).waitFor();
  await check(mia, "emoji");
  await mia.keyboard.press("Escape");
  for (const [what, typed] of Object.entries({ "completion of emoji": ":smi", "completion of names": "ask @b" })) {
    await composer(mia).fill("");
    await composer(mia).pressSequentially(typed);
    await mia.getByRole("listbox").waitFor();
    await check(mia, what, ["wide", "phone"]);
  }
  await composer(mia).fill("x".repeat(3950));
  await check(mia, "near the limit", ["phone"]);
  assert.deepEqual(complained, []);
  await mia.context().close();

  const visitor = await (await browser.newContext(WIDE)).newPage();
  await visitor.goto(chat.url);
  await visitor.getByRole("button", { name: "Join" }).waitFor();
  await assert_accessible(visitor, "name, with a mouse");
  await visitor.getByRole("textbox", { name: "Your name" }).fill("ann");
  await visitor.getByRole("button", { name: "Join" }).click();
  await visitor.getByRole("alert").getByText(/./).waitFor();
  await assert_accessible(visitor, "name that is taken, with a mouse");
  await visitor.context().close();

  // Emulates a touch screen, because the web app behaves differently with one.
  const kim = await (await browser.newContext({ ...PHONE, isMobile: true })).newPage();
  await kim.goto(`${chat.url}#ops`);
  await kim.getByRole("button", { name: "Join" }).waitFor();
  await check(kim, "name", ALL_SIZES);
  const name_field = kim.getByRole("textbox", { name: "Your name" });
  await name_field.fill("ann");
  await name_field.press("Enter");
  await kim.getByRole("alert").getByText(/./).waitFor();
  await check(kim, "name that is taken", PHONES);
  await name_field.fill("kim");
  await name_field.press("Enter");
  await article(kim, "far too long").waitFor();
  await composer(kim).fill("half written");
  await check(kim, "touched", PHONES);
  for (const drawer of ["rooms", "people"]) {
    const button = kim.getByRole("button", { name: new RegExp(`^Show ${drawer}`) });
    await button.click();
    await check(kim, drawer, ["phone"]);
    await kim.keyboard.press("Escape");
    await expect(button).toBeFocused();
  }
  await tap(article(kim, "Next:").locator("p").first());
  await kim.getByRole("toolbar").waitFor();
  await check(kim, "touched actions", PHONES);
  await kim.setViewportSize(SIZES.small);
  await expect
    .poll(() => kim.evaluate(() => document.documentElement.scrollWidth), "a long word does not widen the document")
    .toBe(SIZES.small.width);
});

test("signing in and out, and choosing a password", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  const name = "ina-of-the-far-too-long-name-xyz";
  const ina = await join_as(browser, chat.url, name, WIDE);
  await account(ina, "Sign out");
  await ina.getByRole("dialog").waitFor();
  await check(ina, "sign-out");
  await ina.getByRole("button", { name: "Set a password instead" }).click();
  await ina.getByLabel("New password").press("Enter");
  await ina.getByRole("alert").getByText("10 characters").waitFor();
  await check(ina, "password that is too short");
  await ina.getByLabel("New password").fill("tea at four");
  await ina.keyboard.press("Enter");
  await ina.getByRole("dialog").getByRole("status").getByText("is yours").waitFor();
  await check(ina, "new password accepted", ["wide", "small"]);
  await ina.keyboard.press("Escape");
  await account(ina, "Sign in another device");
  const code = await ina.getByRole("img", { name: /^(\w ){7}\w$/ }).textContent();
  await check(ina, "code for another device");
  await ina.keyboard.press("Escape");
  await settings(ina, "Account", "Change your password");
  await ina.getByLabel("Current password").waitFor();
  await check(ina, "change password");

  const stranger = await (await browser.newContext(PHONE)).newPage();
  await submit_name(stranger, chat.url, name);
  await stranger.getByLabel("Password", { exact: true }).press("Enter");
  await stranger.getByRole("alert").getByText(/./).waitFor();
  await check(stranger, "name of a member");
  await stranger.getByRole("button", { name: "I have a code" }).click();
  await stranger.getByRole("textbox", { name: "Code" }).fill("K7QF2M4Z");
  await stranger.keyboard.press("Enter");
  await stranger.getByRole("alert").getByText(/./).waitFor();
  await check(stranger, "wrong code", PHONES);

  const bea = await join_as(browser, chat.url, "bea", WIDE);
  await bea.goto(`${chat.url}#code=${code}`);
  await bea.getByText(`Sign in as ${name}?`).waitFor();
  await check(bea, "code for somebody else", ["wide"]);
});

test("private rooms and their dialogs", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  await chat.member("ava", "open");
  chat.people("user", "role", "ava", "owner");
  const ava = await chat.sign_in("ava", WIDE, `${chat.url}#open`);
  for (const name of ["ulf-of-the-far-too-long-name-xyz", "uli"]) await chat.writer(name, "open");
  const gil = await join_as(browser, `${chat.url}#open`, "gil", PHONE);
  await ava.getByRole("list", { name: "People" }).getByText("gil").waitFor();
  const dialog = ava.getByRole("dialog");
  const find_person = async (letters) => {
    await dialog.getByRole("combobox").pressSequentially(letters);
    await dialog.getByRole("option").first().waitFor();
  };
  const room = "release-2026-with-a-rather-long-name-of-a-room";
  await new_private_room(ava);
  await dialog.getByRole("textbox", { name: "Name" }).fill(room);
  await find_person("ulf");
  await ava.keyboard.press("Enter");
  await find_person("gi");
  await check(ava, "people to choose from");
  await ava.keyboard.press("Enter");
  await check(ava, "chosen people", ["wide"]);
  await dialog.getByRole("button", { name: "Create room" }).click();
  // Checks the notice first, because it disappears after a while.
  await gil.getByText(`ava added you to &${room}.`).waitFor();
  await check(gil, "notice about a new room", ["phone"]);
  await ava.getByRole("heading", { name: `&${room}` }).waitFor();
  await dialog.waitFor({ state: "detached" });
  await check(ava, "private room", ALL_SIZES);

  await ava.getByRole("button", { name: "Add people" }).click();
  await dialog.getByRole("listitem").nth(2).waitFor();
  await check(ava, "members");
  await dialog.getByRole("button", { name: "More for gil" }).click();
  await ava.getByRole("menuitem", { name: "Remove from" }).click();
  await check(ava, "remove a member", ["wide"]);
  await ava.keyboard.press("Escape");
  await ava.getByRole("button", { name: "Add people" }).click();
  await dialog.getByRole("button", { name: "Leave permanently" }).click();
  await check(ava, "leave permanently", ["wide", "small"]);
  await ava.keyboard.press("Escape");

  await room_link(ava, "open").click();
  await room_menu(ava, "Make this room private");
  await dialog.getByRole("checkbox").first().waitFor();
  await check(ava, "make a room private", ["wide"]);
});

test("a team's threads, pins, mentions and settings", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  for (const [size, device] of Object.entries({ wide: DESKTOP, phone: TOUCH_PHONE })) {
    const page = await team.sign_in("maya", device);
    const complained = complaints(page);
    await each_team_view(page, (what) => check(page, `team ${what}`, [size]));
    assert.deepEqual(complained, []);
    await page.context().close();
  }
});

test("the screens of a team's first day", async ({ browser, on_end }) => {
  for (const [device, sizes] of [[DESKTOP, ["wide"]], [TOUCH_PHONE, PHONES]])
    await each_welcome_view(await new_team(browser, on_end), device, (page, what) => check(page, what, sizes));
});

test("the views that protect an account", ({ browser, on_end }) => each_security_view(browser, on_end, PHONE, check));

test("the settings and the Administration view of an owner", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  await chat.member("olga");
  await chat.writer("gus", "lobby");
  chat.people("user", "role", "olga", "owner");
  const owner = await chat.sign_in("olga", PHONE);
  const dialog = owner.getByRole("dialog");
  const look = (what) => check(owner, what, ["phone"]);

  await show_rooms(owner);
  await settings(owner, "Account");
  await look("account");
  await press(owner, "Change your name");
  await look("change name");
  await owner.keyboard.press("Escape");
  await press(owner, "Devices");
  await dialog.getByText("this device").waitFor();
  await look("devices");
  await press(owner, "Your apps", "Create webhook");
  await look("form");
  await press(owner, "Close");

  await show_rooms(owner);
  await administer(owner);
  const steps = [
    [[], "in total", "list of people"],
    [["gus"], "Back to the list", "person"],
    [["Ban (deactivate)", "Continue"], "will be signed out", "question"],
    [["Ban gus", "Done", "Invite a member", "Continue", "Create invitation"], "Copy it now", "new link"],
    [["Team settings"], "Retention of all messages", "settings of the team"],
    [["Audit log"], "olga banned gus", "audit log"],
  ];
  for (const [buttons, text, what] of steps) {
    await press(owner, ...buttons);
    await dialog.getByText(text).waitFor();
    await look(what);
  }
  await press(owner, "Status");
  await dialog.getByRole("list", { name: "Nodes" }).waitFor();
  await look("status of one node");
});

test("the schedule of two rotations, and its forms", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  const olga = await chat.member("olga");
  for (const name of ["ann", "ben", "noor.haddad"]) await chat.member(name);
  await olga.ask({ type: "profile", full_name: "Olga Berg" });
  chat.people("user", "role", "olga", "owner");
  chat.people("group", "rotate", "nights", "noor.haddad", "olga", "--yes");
  const hours = ["--hours", "mon-fri 08:00-16:00", "--otherwise", "nights"];
  chat.people("group", "rotate", "oncall", "ann", "ben", ...hours, "--then", "nights", "--yes");
  await olga.send("@oncall the shop is slow");
  const page = await chat.sign_in("olga", WIDE);
  const dialog = page.getByRole("dialog");
  await article(page, "the shop").getByRole("button", { name: "@oncall" }).click();
  await dialog.getByText("On call now").waitFor();
  await check(page, "mentioned rotation");
  await press(page, "Show the schedule");
  await dialog.getByText("in total").waitFor();
  await check(page, "schedule", ALL_SIZES);
  await dialog.getByRole("row").nth(1).click();
  await press(page, "Cover");
  await check(page, "cover form");
  await press(page, "Close");
  await administer(page, "Groups", "oncall", "Rotate");
  await check(page, "rotation form");
  await press(page, "On call");
  await dialog.getByText("in total").waitFor();
  await check(page, "schedule of an administrator");
});

test("the banner, the timeline and the list of pages, and their forms", async ({ browser, on_end }) => {
  const chat = await empty_team(browser, on_end);
  const olga = await chat.member("olga");
  const noor = await chat.member("noor.haddad");
  const ben = await chat.member("ben");
  chat.people("user", "role", "olga", "owner");
  chat.people("group", "rotate", "oncall", "olga", "noor.haddad", "--yes");
  await olga.ask({ type: "app", name: "monitor", rooms: ["lobby"] });
  await olga.ask({ type: "admin_change", change: { action: "pause_app", name: "monitor", until: "2h", matching: "db1" } });
  const ids = [];
  for (const text of ["the replica lags behind by 40 minutes", "the disk of db2 is full", "the shop is down", "the queue is stuck"]) {
    ids.push((await ben.send(`@oncall ${text}`)).id);
    await ben.ask({ type: "urgent", id: ids.at(-1) });
  }
  await olga.ask({ type: "hand_over", id: ids[0], to: "noor.haddad" });
  await noor.send("I have restarted the WAL receiver.", { reply_to: ids[0] });
  await noor.ask({ type: "acknowledge", id: ids[0] });
  await noor.ask({ type: "urgent", id: ids[0], on: false });
  await olga.ask({ type: "snooze", id: ids[1], until: "30m" });

  const page = await chat.sign_in("olga", { ...WIDE, hasTouch: true });
  const dialog = page.getByRole("dialog");
  const banner = page.getByRole("region", { name: "Pages" });
  await page.getByText("snoozed by olga").waitFor();
  await check(page, "pages in a room");
  await banner.getByRole("button", { name: "Hand over" }).click();
  await dialog.getByLabel("Who takes over").waitFor();
  await check(page, "handover form");
  await banner.getByRole("button", { name: "1 more" }).click();
  await dialog.getByText("in total").waitFor();
  await check(page, "list of pages");
  await dialog.getByRole("row").filter({ hasText: "the replica" }).click();
  await dialog.getByRole("button", { name: "Open thread" }).waitFor();
  await check(page, "details of a page", ["phone"]);
  await press(page, "Open thread");
  await page.getByRole("list", { name: "Timeline of the page" }).first().waitFor();
  await check(page, "timeline");
  await account(page, "On call");
  await dialog.getByText("Paused by olga").waitFor();
  await check(page, "schedule with a pause", ["wide", "phone"]);
  await press(page, "Pause alerts");
  await check(page, "pause form", ["phone"]);
  await page.goto(`${chat.url}#lobby&ack=uid.device.1.PAGE.mac`);
  await banner.getByRole("button", { name: "Snooze for 30 min" }).waitFor();
  await check(page, "link of a page", PHONES);
});

test("the status of a chat that has lost a machine, and its alarms", async ({ browser, on_end }) => {
  const cluster = await machines(on_end, ["a", "b", "c"], ["--alarm-minute", "3000"]);
  const olga = await owner_in(browser, cluster);
  await administer(olga, "Status");
  await olga.getByRole("list", { name: "Nodes" }).waitFor();
  await check(olga, "status", ["wide"]);
  await Promise.all([cluster.all[2].node.kill(), cluster.all[2].bridge.kill()]);
  await olga.getByRole("list", { name: "Bridges" }).getByText("down", { exact: true }).waitFor();
  await check(olga, "status with alarms");
  await olga.keyboard.press("Escape");
  await room_link(olga, "alarms").click();
  await article(olga, "chat machine forget").first().waitFor();
  await check(olga, "alarms", ["wide", "phone"]);
});
