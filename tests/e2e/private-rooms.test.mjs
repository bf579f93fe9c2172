// Tests private rooms and moderation on the web app: which rooms each person sees, and what managers and administrators
// can do.

import assert from "node:assert/strict";

import { press } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { account, article, complaints, enter, is, message_action, new_private_room, room_menu, shows, WHILE_TOASTS_LAST } from "./support/page-checks.mjs";
import { composer, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true };

let chat;
test.beforeAll(async ({ browser }) => {
  chat = await stage(browser);
});
test.afterAll(() => chat?.close());

const heading = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();

/** Sends a command, such as `/join &leads`, from the input field for messages. */
async function command(page, line) {
  await composer(page).fill(line);
  await page.getByRole("button", { name: "Send" }).click();
}

/** Creates a private room, and adds each person by typing the start of the name and clicking the suggestion. */
async function create_room(page, name, people) {
  // The dialog suggests only people whom the web app knew when the dialog opened. So this waits until they are in the list
  // of people. That list need not be visible, because a phone hides it.
  for (const person of people) await page.locator("[aria-label=People]").getByText(person).waitFor({ state: "attached" });
  await new_private_room(page);
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("textbox", { name: "Name" }).fill(name);
  for (const person of people) {
    await dialog.getByRole("combobox", { name: "Add people" }).pressSequentially(person.slice(0, -1));
    await dialog.getByRole("option", { name: person }).click();
  }
  await dialog.getByRole("button", { name: "Create room" }).click();
  await dialog.waitFor({ state: "detached" });
  await heading(page, `&${name}`);
}

/** Opens the web app as a new user, and gives that user the role `owner`. */
async function join_as_owner(name) {
  const page = await join_as(chat.browser, chat.url, name);
  await account(page, "Set a password");
  await page.getByLabel("New password").fill("tea at four");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("is yours").waitFor();
  chat.people("user", "role", name, "owner");
  await page.reload();
  await is(page, "online");
  return page;
}

test("people talk in a private room that nobody else sees, or take a conversation into one", async () => {
  const alice = await join_as(chat.browser, chat.url, "alice");
  const bob = await join_as(chat.browser, chat.url, "bob");
  const carol = await join_as(chat.browser, chat.url, "carol");
  const seen = [alice, bob, carol].map(complaints);
  await create_room(alice, "leads", ["bob"]);
  await expect(composer(alice)).toBeFocused();
  await bob.getByText("alice added you to &leads.").waitFor();
  await expect(composer(alice)).toHaveAttribute("placeholder", /&leads, private: 2 people can read this$/);
  await say(alice, "the plan for next year");
  // Bob stays in the lobby, and his list of rooms shows an unread message in the new room.
  await heading(bob, "lobby");
  await room_link(bob, "&leads").getByText("unread").waitFor();
  await room_link(bob, "&leads").click();
  await shows(bob, ["the plan for next year"]);

  await command(carol, "/join &leads");
  await carol.getByRole("dialog").getByText("ask somebody who is in it").waitFor();
  await carol.keyboard.press("Escape");
  await expect(carol.getByText("leads")).toHaveCount(0, WHILE_TOASTS_LAST);

  // Before a member adds somebody, the web app warns that new members can read all earlier messages.
  await command(alice, "/add carol");
  await alice.getByRole("dialog").getByText("with all earlier messages: carol").waitFor();
  await alice.getByRole("dialog").getByRole("button", { name: "Change members" }).click();
  await alice.getByRole("dialog").getByText("carol is in &leads.").waitFor();
  await room_link(carol, "&leads").click();
  await shows(carol, ["the plan for next year"]);
  // The web app writes the room into its URL a moment after it shows the room. The test waits for the URL, so that the
  // reload opens the same room.
  await carol.waitForURL(/#%26leads$/);
  await carol.reload();
  await shows(carol, ["the plan for next year"]);

  await test.step("a conversation goes on with its people, and with a quote that nobody sends by accident", async () => {
    await room_link(bob, "lobby").click();
    await room_link(carol, "lobby").click();
    await heading(carol, "lobby");
    await say(carol, "who brings the cake?");
    await article(bob, "who brings the cake?").waitFor();
    await room_menu(bob, "Continue in a private room");
    const dialog = bob.getByRole("dialog");
    const name = dialog.getByRole("textbox", { name: "Name" });
    await expect(name).toHaveValue("lobby-private");
    // The prefix `&` of private rooms stands in front of the field, so the field drops an `&` that the user types.
    await name.fill("");
    await name.pressSequentially("&cake");
    await expect(name).toHaveValue("cake");
    await dialog.getByRole("button", { name: "Create room" }).click();
    await carol.getByText("bob added you to &cake.").waitFor();
    await heading(bob, "&cake");
    await expect(composer(bob)).toHaveValue("> carol in #lobby:\n> who brings the cake?\n\n");
    await expect(bob.getByRole("article")).toHaveCount(0);
  });
  assert.deepEqual(seen, [[], [], []]);
});

test("somebody who is taken out of a private room keeps only what they had not sent", async () => {
  const dora = await join_as(chat.browser, chat.url, "dora", PHONE);
  const emil = await join_as(chat.browser, chat.url, "emil");
  await dora.getByRole("button", { name: "Show rooms" }).click();
  await create_room(dora, "plans", ["emil"]);
  await room_link(emil, "&plans").click();
  await say(dora, "a secret");
  await article(emil, "a secret").waitFor();
  await composer(emil).fill("half a thought");

  await command(dora, "/expel emil");
  await dora.getByRole("dialog").getByRole("button", { name: "Change members" }).click();
  await emil.getByText("You are not in &plans any more. What you had not sent there is kept.").waitFor();
  // Emil was removed from the room while he was typing. The web app must not switch to another room, because he would type
  // the rest of his text into the wrong room.
  await emil.getByText("No room is open.").waitFor();
  await expect(composer(emil)).toHaveCount(0);
  await expect(emil.getByText("a secret")).toHaveCount(0, WHILE_TOASTS_LAST);
  // The web app keeps emil's unsent text until he discards it, even after a reload.
  await emil.reload();
  const unsent = emil.getByRole("list", { name: "Unsent texts" });
  await unsent.getByText("half a thought").waitFor();
  await expect(emil.getByText("a secret")).toHaveCount(0, WHILE_TOASTS_LAST);
  await unsent.getByRole("button", { name: "Copy" }).click();
  await emil.getByText("Copied.").waitFor();
  await unsent.getByRole("button", { name: "Discard" }).click();
  await unsent.waitFor({ state: "hidden" });
  const kept = await emil.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));
  assert.doesNotMatch(kept, /half a thought/);

  await dora.keyboard.press("Escape");
  await room_menu(dora, "Leave permanently");
  const dialog = dora.getByRole("dialog");
  await dialog.getByText("You are the only one in &plans.").waitFor();
  await dialog.getByRole("button", { name: "Leave permanently" }).click();
  await dialog.waitFor({ state: "detached" });
  await dora.getByRole("button", { name: "Go to the lobby" }).click();
  await heading(dora, "lobby");
});

test("an administrator silences somebody, and makes the room private without them", async () => {
  const owner = await join_as_owner("fanny");
  const gert = await join_as(chat.browser, `${chat.url}#ops`, "gert");
  const hugo = await join_as(chat.browser, `${chat.url}#ops`, "hugo");
  await enter(owner, "ops");

  await test.step("a message is deleted, and its author is told until when he is silenced", async () => {
    await say(hugo, "buy my watches");
    await article(owner, "buy my watches").hover();
    await message_action(owner, "Delete");
    await owner.getByRole("button", { name: "Delete hugo's message" }).click();
    await hugo.getByText("This message was deleted.").waitFor();

    const row = owner.getByRole("list", { name: "People" }).getByRole("listitem").filter({ hasText: "hugo" });
    await row.hover();
    await row.getByRole("button", { name: /^More for / }).click();
    await owner.getByRole("menuitem", { name: "Manage or ban…" }).click();
    await press(owner, "Silence");
    await owner.getByRole("textbox", { name: "Reason" }).fill("advertising");
    await press(owner, "Continue", "Done", "Close");
    await say(hugo, "even more watches");
    await hugo.getByTestId("note").getByText(/^You are silenced until .*\d:\d\d/).waitFor();

    // The web app keeps the refused message, so hugo can resend it after the owner has unmuted him.
    await command(owner, "/silence hugo 0");
    await owner.getByRole("button", { name: "Let hugo write" }).click();
    await owner.getByText("hugo can write again.").waitFor();
    await owner.getByRole("button", { name: "Done" }).click();
    await article(hugo, "even more watches").getByRole("button", { name: "Retry" }).click();
    await shows(owner, ["even more watches"]);
  });

  await test.step("the people who stay in the private room go on where they were", async () => {
    await say(gert, "the password of the switch");
    await composer(gert).fill("half a thought");
    await room_menu(owner, "Make this room private");
    const dialog = owner.getByRole("dialog");
    await dialog.getByRole("checkbox", { name: "hugo" }).uncheck();
    await dialog.getByRole("button", { name: "Make private" }).click();

    await hugo.getByText("You are not in #ops any more.").waitFor();
    await hugo.getByText("No room is open.").waitFor();
    for (const page of [owner, gert]) {
      await heading(page, "&ops");
      await shows(page, ["the password of the switch"]);
    }
    await expect(composer(gert)).toHaveValue("half a thought");
    await gert.getByRole("button", { name: "Send" }).click();
    await shows(owner, ["the password of the switch", "half a thought"]);

    await room_menu(owner, "Audit log");
    await dialog.getByText(/fanny made #?ops private/).waitFor();
    await dialog.getByText("fanny added gert").waitFor();
  });
});
