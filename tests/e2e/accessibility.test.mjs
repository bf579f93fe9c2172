// Tests that the page is accessible: for screen readers, for keyboard users and with reduced motion.

import assert from "node:assert/strict";

import { assert_accessible } from "./support/axe.mjs";
import { press } from "./support/administration.mjs";
import { join_as, open_or_create_room, room_is_open, say, say_and_wait } from "./support/browser.mjs";
import { account, in_settings, message_action, new_private_room, type_room } from "./support/page-checks.mjs";
import { run_chat, start, workspace } from "./support/programs.mjs";
import { each_security_view } from "./support/second-factor.mjs";
import { DESKTOP, each_team_view, team_at_work, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { each_welcome_view, new_team } from "./support/welcome.mjs";

const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true };

let space, node, web, url;

test.beforeAll(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  const to = ["--listen", "127.0.0.1:0", "--node", node.ready.nodes[0].listen, "--secret-file", space.secret];
  web = await start("chat-web", to, space);
  url = `http://${web.ready.web}/`;
});

test.afterAll(async () => {
  await web?.kill();
  await node?.kill();
  space?.close();
});

const article = (page, text) => page.locator("article", { hasText: text });

test("every part of the page meets the accessibility rules, in light and dark", async ({ browser }) => {
  const context = await browser.newContext({ viewport: { width: 1200, height: 800 } });
  const entry = await context.newPage();
  await entry.goto(url);
  await entry.getByRole("button", { name: "Join" }).waitFor();
  await assert_accessible(entry, "the name page");
  const ann = await join_as(browser, `${url}#rules`, "ann");
  const ben = await join_as(browser, `${url}#rules`, "ben", PHONE);
  await entry.getByRole("textbox", { name: "Your name" }).fill("ann");
  await entry.getByRole("button", { name: "Join" }).click();
  await entry.getByRole("alert").getByText(/./).waitFor();
  await assert_accessible(entry, "a name that is taken");
  await context.close();

  await say(ann, "hello @ben, see https://example.org and `code`\n```\na block\n```");
  await say(ben, "so I do");
  await article(ann, "so I do").hover();
  await ann.getByRole("button", { name: /^React with/ }).first().click();
  await say(ann, "an answer");
  await article(ben, "an answer").waitFor();
  await ben.getByRole("textbox", { name: "Message" }).fill("half written");
  await ann.getByTestId("typing").getByText(/ben/).waitFor();
  await article(ann, "hello @ben").hover();
  await assert_accessible(ann, "the chat");
  await article(ann, "an answer").hover();
  await message_action(ann, "Delete");
  await assert_accessible(ann, "a question whether to delete");
  await ann.keyboard.press("Escape");
  await ann.getByRole("button", { name: "More for this room" }).click();
  await assert_accessible(ann, "a room's menu");
  await ann.keyboard.press("Escape");
  for (const [what, keys] of Object.entries({ "the switcher": "Control+k", "the list of keys": "Control+/" })) {
    await ann.getByRole("textbox", { name: "Message" }).press(keys);
    await ann.getByRole("dialog").waitFor();
    await assert_accessible(ann, what);
    await ann.keyboard.press("Escape");
    await ann.getByRole("dialog").waitFor({ state: "detached" });
  }
  await article(ann, "an answer").hover();
  await ann.getByRole("button", { name: "More reactions" }).click();
  await ann.getByRole("dialog").waitFor();
  await assert_accessible(ann, "the emoji");
  await ann.keyboard.press("Escape");
  await ann.getByRole("textbox", { name: "Message" }).fill("");
  await ann.getByRole("textbox", { name: "Message" }).pressSequentially(":smi");
  await ann.getByRole("listbox").waitFor();
  await assert_accessible(ann, "a completion");
  await ann.keyboard.press("Escape");
  await ann.getByRole("textbox", { name: "Message" }).press("Control+Shift+F");
  const search = ann.getByRole("complementary", { name: "Search" });
  await search.waitFor();
  await assert_accessible(ann, "the help for searching");
  await search.getByRole("textbox").fill("answer");
  await search.getByRole("textbox").press("Enter");
  await search.getByText("1 found").waitFor();
  await assert_accessible(ann, "what was found");
  await search.getByRole("textbox").fill("before:never");
  await search.getByRole("textbox").press("Enter");
  await search.getByRole("alert").waitFor();
  await assert_accessible(ann, "a query that is not understood");
  await search.getByRole("button", { name: "Close search" }).click();
  await assert_accessible(ben, "the chat on a phone");
  for (const drawer of ["rooms", "people"]) {
    await ben.getByRole("button", { name: new RegExp(`^Show ${drawer}`) }).click();
    await assert_accessible(ben, `the drawer of ${drawer}`);
    await ben.keyboard.press("Escape");
    await expect(ben.getByRole("button", { name: new RegExp(`^Show ${drawer}`) })).toBeFocused();
  }
});

test("threads, pins, mentions and settings meet the accessibility rules", async ({ browser, on_end }) => {
  const team = await team_at_work(browser, on_end);
  for (const device of [DESKTOP, TOUCH_PHONE]) {
    const page = await team.sign_in("maya", device);
    await each_team_view(page, (what) => assert_accessible(page, what));
    await page.context().close();
  }
});

test("the screens of a team's first day meet the accessibility rules", async ({ browser, on_end }) => {
  for (const device of [DESKTOP, TOUCH_PHONE]) await each_welcome_view(await new_team(browser, on_end), device, assert_accessible);
});

test("signing in and out and choosing a password meet the accessibility rules", async ({ browser }) => {
  const ann = await join_as(browser, url, "ann-2");
  await account(ann, "Sign out");
  await ann.getByRole("dialog").waitFor();
  await assert_accessible(ann, "what signing out means");
  await ann.getByRole("button", { name: "Set a password instead" }).click();
  await ann.getByLabel("New password").press("Enter");
  await ann.getByRole("alert").getByText("10 characters").waitFor();
  await assert_accessible(ann, "a password that is too short");
  await ann.getByLabel("New password").fill("tea at four");
  await ann.keyboard.press("Enter");
  await ann.getByRole("status").getByText("is yours").waitFor();
  await assert_accessible(ann, "a new password");
  await ann.keyboard.press("Escape");
  const stranger = await (await browser.newContext(PHONE)).newPage();
  await stranger.goto(url);
  await stranger.getByRole("textbox", { name: "Your name" }).fill("ann-2");
  await stranger.keyboard.press("Enter");
  await stranger.getByLabel("Password", { exact: true }).press("Enter");
  await stranger.getByRole("alert").getByText(/./).waitFor();
  await assert_accessible(stranger, "a member's name");

  await account(ann, "Sign in another device");
  const code = await ann.getByRole("img", { name: /^(\w ){7}\w$/ }).textContent();
  await assert_accessible(ann, "a code for another device");
  await ann.keyboard.press("Escape");
  await stranger.getByRole("button", { name: "I have a code" }).click();
  await stranger.getByRole("textbox", { name: "Code" }).fill("K7QF2M4Z");
  await stranger.keyboard.press("Enter");
  await stranger.getByRole("alert").getByText(/./).waitFor();
  await assert_accessible(stranger, "a wrong code");
  const bea = await join_as(browser, url, "bea");
  await bea.goto(`${url}#code=${code}`);
  await bea.getByText("Sign in as ann-2?").waitFor();
  await assert_accessible(bea, "a code for somebody else");
});

test("the views that protect an account meet the accessibility rules", ({ browser, on_end }) =>
  each_security_view(browser, on_end, PHONE, assert_accessible));

test("the dialogs of owners meet the accessibility rules", async ({ browser }) => {
  const owner = await join_as(browser, url, "olga", PHONE);
  await join_as(browser, url, "gus");
  const dialog = owner.getByRole("dialog");
  const open = async (item) => {
    await owner.getByRole("button", { name: "Show rooms" }).click();
    await account(owner, item);
    await dialog.waitFor();
  };
  await open("Set a password");
  await owner.getByLabel("New password").fill("tea at four");
  await owner.keyboard.press("Enter");
  await dialog.getByText("is yours").waitFor();
  run_chat(["owner", "olga", "--data", `${space.folder}/n1`], space.env());
  await owner.reload();
  await room_is_open(owner);

  await open("Settings");
  await press(owner, "Account");
  await assert_accessible(owner, "the account");
  await press(owner, "Change your name");
  await assert_accessible(owner, "another name");
  await owner.keyboard.press("Escape");
  await press(owner, "Devices");
  await dialog.getByText("this device").waitFor();
  await assert_accessible(owner, "the list of devices");
  await press(owner, "Your apps", "Create webhook");
  await assert_accessible(owner, "a form");
  await press(owner, "Close");
  await open("Administration");
  const steps = [
    [[], "in total", "the list of people"],
    [["gus"], "Back to the list", "a person"],
    [["Ban (deactivate)", "Continue"], "will be signed out", "a question"],
    [["Ban gus", "Done", "Invite a member", "Continue", "Create invitation"], "Copy it now", "a new link"],
    [["Team settings"], "Retention of all messages", "the team's settings"],
    [["Audit log"], "olga banned gus", "the audit log"],
  ];
  for (const [buttons, text, what] of steps) {
    await press(owner, ...buttons);
    await dialog.getByText(text).waitFor();
    await assert_accessible(owner, what);
  }
  await press(owner, "Status");
  await dialog.getByRole("list", { name: "Nodes" }).waitFor();
  await assert_accessible(owner, "the status");
});

test("the dialogs of private rooms meet the accessibility rules", async ({ browser }) => {
  const owner = await join_as(browser, `${url}#open`, "pam");
  const guest = await join_as(browser, `${url}#open`, "gil", PHONE);
  const dialog = owner.getByRole("dialog");
  await owner.getByRole("list", { name: "People" }).getByText("gil").waitFor();
  await new_private_room(owner);
  await dialog.getByRole("textbox", { name: "Name" }).fill("board");
  await dialog.getByRole("combobox").pressSequentially("gi");
  await dialog.getByRole("option").first().waitFor();
  await assert_accessible(owner, "people to choose from");
  await owner.keyboard.press("Enter");
  await assert_accessible(owner, "a chosen person");
  await dialog.getByRole("button", { name: "Create room" }).click();
  // Checks the notice first, because it disappears after a while.
  await guest.getByText("pam added you to &board.").waitFor();
  await assert_accessible(guest, "the notice about a new room");
  await owner.getByRole("heading", { name: "&board" }).waitFor();
  await assert_accessible(owner, "a private room");
  await owner.getByRole("button", { name: "Add people" }).click();
  const row = dialog.getByRole("listitem").filter({ hasText: "gil" });
  await row.waitFor();
  await assert_accessible(owner, "the members of a room");
  await row.getByRole("button", { name: "More for gil" }).click();
  await owner.getByRole("menuitem", { name: "Remove from" }).click();
  await assert_accessible(owner, "taking somebody out");
  await owner.keyboard.press("Escape");

  await account(owner, "Set a password");
  await owner.getByLabel("New password").fill("tea at four");
  await owner.keyboard.press("Enter");
  await dialog.getByText("is yours").waitFor();
  run_chat(["owner", "pam", "--data", `${space.folder}/n1`], space.env());
  await owner.keyboard.press("Escape");
  await owner.getByRole("link", { name: "open" }).click();
  await owner.getByRole("button", { name: "More for this room" }).click();
  await owner.getByRole("menuitem", { name: "Make this room private" }).click();
  await dialog.getByRole("checkbox").first().waitFor();
  await assert_accessible(owner, "making a room private");
});

test("screen readers announce new messages, but not the history", async ({ browser }) => {
  const eve = await join_as(browser, `${url}#spoken`, "eve");
  for (const n of [1, 2, 3]) await say_and_wait(eve, `said before ${n}`);
  const fay = await join_as(browser, url, "fay");
  // From here on, records the texts that a screen reader would announce because they change in a live region.
  await fay.evaluate(() => {
    globalThis.spoken = [];
    const live = (node) => (node.nodeType === Node.TEXT_NODE ? node.parentElement : node)?.closest?.("[aria-live], [role=log], [role=status], [role=alert]");
    new MutationObserver((changes) => {
      for (const { target, addedNodes } of changes)
        for (const node of [target, ...addedNodes]) {
          const region = live(node);
          if (region && region.getAttribute("aria-live") !== "off") globalThis.spoken.push(node.textContent);
        }
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  await type_room(fay, "spoken");
  await fay.keyboard.press("Enter");
  await article(fay, "said before 3").waitFor();
  await say(eve, "said just now");
  await expect
    .poll(() => fay.evaluate(() => globalThis.spoken.some((text) => text.includes("said just now"))), "it is read out")
    .toBe(true);
  const spoken = await fay.evaluate(() => globalThis.spoken.join("\n"));
  assert.ok(!spoken.includes("said before"), spoken);
});

test("the keyboard focus is never lost, and reduced motion stops all animations", async ({ browser }) => {
  const kim = await join_as(browser, `${url}#focus`, "kim", { reducedMotion: "reduce" });
  const lou = await join_as(browser, `${url}#focus`, "lou");
  const focus = () => kim.evaluate(() => document.activeElement?.tagName ?? "none");
  const kept = (what) => expect.poll(focus, `the focus is somewhere after ${what}`).not.toBe("BODY");
  await say(kim, "to be deleted");
  await kept("sending");
  await article(kim, "to be deleted").and(kim.locator('[data-status="sent"]')).waitFor();
  await kim.getByRole("textbox", { name: "Message" }).press("Shift+Tab");
  await kim.getByRole("button", { name: "More actions" }).press("Enter");
  await kim.getByRole("menuitem", { name: "Delete" }).press("Enter");
  await kim.getByRole("button", { name: "Delete permanently" }).press("Enter");
  await kim.getByText("This message was deleted.").waitFor();
  await kept("deleting");
  await type_room(kim, "elsewhere");
  await kim.keyboard.press("Enter");
  await kim.getByRole("heading", { name: "elsewhere" }).waitFor();
  await kept("opening a room");
  await in_settings(kim, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await kept("changing the theme");
  await kim.getByRole("link", { name: "focus" }).click();
  await say(lou, "something new");
  await article(kim, "something new").waitFor();
  const moving = await kim.evaluate(() =>
    document
      .getAnimations()
      .filter((a) => a.effect.getComputedTiming().activeDuration > 20)
      .map((a) => a.effect.target?.outerHTML.slice(0, 100)),
  );
  assert.deepEqual(moving, []);
  const slow = await kim.evaluate(() =>
    [...document.querySelectorAll("*")]
      .map((element) => [element, getComputedStyle(element)])
      .filter(([, style]) => [style.transitionDuration, style.animationDuration].some((times) => times.split(",").some((time) => parseFloat(time) > 0.02)))
      .map(([element]) => element.outerHTML.slice(0, 100)),
  );
  assert.deepEqual(slow, []);
});

test("a mention in another room causes a notification that opens the room", async ({ browser, full_browser }) => {
  const context = await full_browser.newContext({ viewport: { width: 1200, height: 800 }, permissions: ["notifications"] });
  const page = await context.newPage();
  // Records the notifications that the page shows, and counts its requests for permission to show them.
  await page.addInitScript(() => {
    globalThis.shown = [];
    globalThis.asked = 0;
    globalThis.Notification = class extends Notification {
      static requestPermission() {
        globalThis.asked++;
        return super.requestPermission();
      }
      constructor(title, options) {
        super(title, options);
        globalThis.shown.push(this);
      }
    };
  });
  await page.goto(`${url}#ops`);
  await page.getByRole("textbox", { name: "Your name" }).fill("pia");
  await page.getByRole("button", { name: "Join" }).click();
  await open_or_create_room(page);
  await page.getByRole("status", { name: "Connection" }).and(page.locator('[data-state="online"]')).waitFor();
  await in_settings(page, async (dialog) => {
    const box = dialog.getByRole("checkbox", { name: "Notifications" });
    await expect(box).not.toBeChecked();
    await expect.poll(() => page.evaluate(() => globalThis.asked)).toBe(0);
    await box.click();
    await expect(box).toBeChecked();
  });
  const icon = page.locator('link[rel="icon"]');
  await expect(icon).toHaveAttribute("href", /favicon\.svg$/);

  const quinn = await join_as(browser, `${url}#ops`, "quinn");
  await say(quinn, "@pia in sight");
  await article(page, "in sight").waitFor();
  await type_room(page, "away");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "away" }).waitFor();
  await say(quinn, "nothing for anybody");
  await say_and_wait(quinn, "@pia out of sight");
  const shown = () => page.evaluate(() => globalThis.shown.map(({ title, body, tag }) => ({ title, body, tag })));
  await expect.poll(shown).not.toEqual([]);
  const [uid] = (await article(quinn, "out of sight").getAttribute("data-message-id")).split(".");
  await expect.poll(shown).toEqual([{ title: "quinn in ops", body: "@pia out of sight", tag: `${uid} ops` }]);
  await expect
    .poll(async () => decodeURIComponent(await icon.getAttribute("href")))
    .toMatch(/^data:image\/svg.*>1<\/text>/);
  await page.evaluate(() => globalThis.shown[0].onclick());
  await page.getByRole("heading", { name: "ops" }).waitFor();
  await expect(icon).toHaveAttribute("href", /favicon\.svg$/);
  await page.reload();
  await page.getByRole("status", { name: "Connection" }).and(page.locator('[data-state="online"]')).waitFor();
});
