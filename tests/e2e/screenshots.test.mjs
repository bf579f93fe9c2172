// Opens each part of the page on screens of several sizes, and checks that nothing overflows the viewport and that the
// page logs no errors. With `CHAT_E2E_PICTURES=1`, it also takes screenshots in the light and the dark theme for manual
// review, and writes them to `pictures/` in cargo's target folder.

import assert from "node:assert/strict";
import { join } from "node:path";

import { administer, settings } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { machines, owner_in } from "./support/machines.mjs";
import { target } from "./support/programs.mjs";
import { each_security_view } from "./support/second-factor.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { account, complaints, enter, new_private_room } from "./support/page-checks.mjs";
import { DESKTOP, each_team_view, room_link, team_at_work, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { each_welcome_view, new_team } from "./support/welcome.mjs";

const TAKES_PICTURES = process.env.CHAT_E2E_PICTURES === "1";
const folder = join(target, "pictures");
const SIZES = {
  wide: { width: 1360, height: 860 },
  narrow: { width: 820, height: 900 },
  phone: { width: 390, height: 780 },
  small: { width: 320, height: 568 },
};
/** The themes differ only in colours, so one is enough to find an overflow. */
const SCHEMES = TAKES_PICTURES ? ["light", "dark"] : ["dark"];

let chat;
test.beforeAll(async ({ browser }) => {
  chat = await stage(browser);
});
test.afterAll(() => chat?.close());

/** Fills a room with a morning's conversation that shows every kind of content. */
async function morning(mia) {
  const [ann, ben] = [await chat.writer("ann", "ops"), await chat.writer("ben", "ops")];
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
  // Does not wait, because the node sends no response to a `typing` frame.
  void ann.ask({ type: "typing", room: "ops", on: true });
  const direct = await chat.writer("zoe", "lobby");
  await direct.ask({ type: "send", room: "@mia", text: "have you got a minute?" });
  await direct.send("anybody for lunch?");
  for (const room of ["kitchen", "release-2026-with-a-rather-long-name-of-a-room"]) await ann.ask({ type: "join", room });
  return [ann, ben, direct];
}

/** Returns the visible elements that overflow the viewport. */
const outside = (page) =>
  page.evaluate(() => {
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

async function check_fit(page, what, sizes = Object.keys(SIZES), afterwards = "wide") {
  for (const size of sizes) {
    await page.setViewportSize(SIZES[size]);
    for (const colorScheme of SCHEMES) {
      await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      await page.waitForFunction((theme) => document.documentElement.dataset.theme === theme, colorScheme);
      // Waits for the layout to settle, because some elements move after the window has been resized.
      await page.waitForTimeout(150);
      if (TAKES_PICTURES) await page.screenshot({ path: join(folder, `${what}-${size}-${colorScheme}.png`) });
    }
    await expect.poll(() => outside(page), `${what}, ${size}`).toEqual([]);
  }
  await page.setViewportSize(SIZES[afterwards]);
}

test("the page fits every screen size", async () => {
  const entry = await (await chat.browser.newContext()).newPage();
  await entry.goto(chat.url);
  await entry.getByRole("button", { name: "Join" }).waitFor();
  await check_fit(entry, "name");
  await entry.context().close();

  const mia = await join_as(chat.browser, chat.url, "mia", { viewport: SIZES.wide, colorScheme: "light" });
  const complained = complaints(mia);
  const others = await morning(mia);
  await article(mia, "far too long").and(mia.locator('[data-status="sent"]')).waitFor();
  await check_fit(mia, "room");

  await article(mia, "Good morning").first().hover();
  await check_fit(mia, "actions", ["wide"]);
  for (const [what, keys] of Object.entries({ switcher: "Control+k", keys: "Control+/" })) {
    await composer(mia).press(keys);
    await mia.getByRole("dialog").waitFor();
    await check_fit(mia, what, ["wide", "phone", "small"]);
    await mia.keyboard.press("Escape");
    await mia.getByRole("dialog").waitFor({ state: "detached" });
  }
  await composer(mia).press("Control+Shift+F");
  const search = mia.getByRole("complementary", { name: "Search" });
  await search.getByRole("textbox", { name: "Words to find" }).fill("disks");
  await mia.keyboard.press("Enter");
  await search.getByText("caught up in 40 s").waitFor();
  await check_fit(mia, "search", ["wide", "phone", "small"]);
  await search.getByRole("button", { name: "Close search" }).click();
  await article(mia, "Good morning").first().hover();
  await mia.getByRole("button", { name: "More reactions" }).click();
  await mia.getByRole("dialog", { name: "React with" }).waitFor();
  await check_fit(mia, "emoji", ["wide", "phone", "small"]);
  await mia.keyboard.press("Escape");
  await composer(mia).fill("");
  await composer(mia).pressSequentially("ask @b");
  await mia.getByRole("listbox").waitFor();
  await check_fit(mia, "completion", ["wide", "phone"]);
  await composer(mia).fill("x".repeat(3950));
  await check_fit(mia, "near-the-limit", ["phone"]);
  assert.deepEqual(complained, []);
  await mia.context().close();

  // Emulates a touch screen, because the page behaves differently with one.
  const kim = await join_as(chat.browser, `${chat.url}#ops`, "kim", {
    viewport: SIZES.phone,
    isMobile: true,
    hasTouch: true,
  });
  await article(kim, "far too long").waitFor();
  await check_fit(kim, "touched", ["phone", "small"]);
  for (const drawer of ["rooms", "people"]) {
    await kim.setViewportSize(SIZES.phone);
    await kim.getByRole("button", { name: new RegExp(`^Show ${drawer}`) }).click();
    await check_fit(kim, drawer, ["phone"]);
    await kim.setViewportSize(SIZES.phone);
    await kim.keyboard.press("Escape");
  }
  await kim.setViewportSize(SIZES.phone);
  await article(kim, "Next:").locator("p").first().tap();
  await kim.getByRole("toolbar").waitFor();
  await check_fit(kim, "touched-actions", ["phone", "small"]);
  for (const one of others) one.close();
});

test("signing in and out and choosing a password fit every screen size", async () => {
  const ina = await join_as(chat.browser, chat.url, "ina-of-the-far-too-long-name-xyz", { viewport: SIZES.wide });
  await account(ina, "Sign out");
  await ina.getByRole("dialog").waitFor();
  await check_fit(ina, "sign-out", ["wide", "phone", "small"]);
  await ina.getByRole("button", { name: "Set a password instead" }).click();
  await ina.getByLabel("New password").fill("tea at four");
  await check_fit(ina, "new-password", ["wide", "phone", "small"]);
  await ina.keyboard.press("Enter");
  await ina.getByRole("dialog").getByText("is yours").waitFor();
  await check_fit(ina, "new-password-accepted", ["wide", "small"]);
  await ina.keyboard.press("Escape");
  await settings(ina, "Account", "Change your password");
  await ina.getByLabel("Current password").waitFor();
  await check_fit(ina, "change-password", ["wide", "phone", "small"]);
  const other = await (await chat.browser.newContext()).newPage();
  await other.goto(chat.url);
  await other.getByRole("textbox", { name: "Your name" }).fill("ina-of-the-far-too-long-name-xyz");
  await other.keyboard.press("Enter");
  await other.getByLabel("Password", { exact: true }).waitFor();
  await check_fit(other, "member", ["wide", "phone", "small"]);
});

test("private rooms and their dialogs fit every screen size", async () => {
  const ava = await join_as(chat.browser, chat.url, "ava", { viewport: SIZES.wide });
  const others = [];
  for (const name of ["ulf-of-the-far-too-long-name-xyz", "uma", "uli"]) others.push(await chat.writer(name, "lobby"));
  await ava.getByRole("list", { name: "People" }).getByText("uli", { exact: true }).waitFor();
  const dialog = ava.getByRole("dialog");
  await new_private_room(ava);
  await dialog.getByRole("textbox", { name: "Name" }).fill("release-2026-with-a-rather-long-name-of-a-room");
  await dialog.getByRole("combobox").pressSequentially("ulf");
  await dialog.getByRole("option").first().waitFor();
  await ava.keyboard.press("Enter");
  await dialog.getByRole("combobox").pressSequentially("u");
  await dialog.getByRole("option").first().waitFor();
  await check_fit(ava, "new-private-room", ["wide", "phone", "small"]);
  await ava.keyboard.press("Enter");
  await dialog.getByRole("button", { name: "Create room" }).click();
  await dialog.waitFor({ state: "detached" });
  await check_fit(ava, "private-room");
  await ava.getByRole("button", { name: "Add people" }).click();
  await dialog.getByRole("listitem").nth(2).waitFor();
  await check_fit(ava, "members", ["wide", "phone", "small"]);
  await dialog.getByRole("button", { name: "Leave permanently" }).click();
  await check_fit(ava, "leave-for-good", ["wide", "small"]);
  for (const one of others) one.close();
});

test("a team's threads, pins, mentions and settings fit the screen", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  for (const [size, device] of Object.entries({ wide: DESKTOP, phone: TOUCH_PHONE })) {
    const page = await team.sign_in("maya", device);
    const complained = complaints(page);
    await each_team_view(page, (what) => check_fit(page, `team-${what.replaceAll(" ", "-")}`, [size], size));
    assert.deepEqual(complained, []);
    await page.context().close();
  }
});

test("the screens of a team's first day fit a desktop and a phone", async ({ browser, on_end }) => {
  for (const [device, sizes] of [[DESKTOP, ["wide"]], [TOUCH_PHONE, ["phone", "small"]]]) {
    const look = (page, what) => check_fit(page, what.replaceAll(" ", "-"), sizes, sizes[0]);
    await each_welcome_view(await new_team(browser, on_end), device, look);
  }
});

test("the views that protect an account fit a desktop and a phone", ({ browser, on_end }) =>
  each_security_view(browser, on_end, DESKTOP, (page, what) => check_fit(page, what.replaceAll(" ", "-"), ["wide", "phone", "small"])));

test("the status of a chat that has lost a machine fits every screen size, and so do its alarms", async ({ on_end }) => {
  const cluster = await machines(on_end, ["a", "b", "c"], ["--alarm-minute", "3000"]);
  const olga = await owner_in(chat.browser, cluster);
  await administer(olga, "Status");
  await olga.getByRole("list", { name: "Nodes" }).waitFor();
  await check_fit(olga, "status", ["wide"]);
  await Promise.all([cluster.all[2].node.kill(), cluster.all[2].bridge.kill()]);
  await olga.getByRole("list", { name: "Bridges" }).getByText("down", { exact: true }).waitFor();
  await check_fit(olga, "status-with-alarms", ["wide", "phone", "small"]);
  await olga.keyboard.press("Escape");
  await room_link(olga, "alarms").click();
  await article(olga, "chat machine forget").first().waitFor();
  await check_fit(olga, "alarms", ["wide", "phone"]);
});
