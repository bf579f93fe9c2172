// Tests that a press acts only on what the user has seen, and that a form neither loses nor overwrites anything.

import assert from "node:assert/strict";

import { administer, press, settings } from "./support/administration.mjs";
import { say, say_and_wait } from "./support/browser.mjs";
import { article } from "./support/stack.mjs";
import { empty_team, room_link, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("a second press takes no further page, a sign says what it does, and Back closes a dialog", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("ann", "lobby", "ops");
  const bob = await team.member("bob");
  const page = await team.sign_in("ann");
  const dialog = page.getByRole("dialog");
  for (const text of ["disk full", "shop down", "queue stuck"]) await bob.ask({ type: "urgent", id: (await bob.send(`@ann ${text}`)).id });

  await test.step("a double click acknowledges one page", async () => {
    const bar = page.getByRole("region", { name: "Pages" });
    await bar.getByText("1 of 3").waitFor();
    await bar.getByRole("button", { name: "Acknowledge" }).dblclick();
    await page.getByText("Acknowledged: ").waitFor();
    await expect(bar.getByRole("alert")).toContainText(/shop down.*1 of 2/);
  });

  await test.step("the picker names the effect of a sign", async () => {
    await say(page, "/react white_check_mark");
    await press(page, "Acknowledge the page");
    await article(page, "queue stuck").getByRole("button", { name: "Take back your acknowledgement" }).waitFor();
  });

  await test.step("a dialog stays open after a double click on its button, and Back closes only the dialog", async () => {
    await room_link(page, "ops").click();
    await page.waitForURL(/#ops$/);
    await page.getByRole("button", { name: "Join or create a room" }).dblclick({ delay: 100 });
    await dialog.waitFor();
    await page.goBack();
    await expect(dialog).toHaveCount(0);
    await expect(page).toHaveTitle(/ops/);
    await page.goBack();
    await expect(page).toHaveTitle(/lobby/);
  });
});

test("a form keeps its input through closing, and undoes no change from elsewhere", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const olga = await team.member("olga");
  for (const name of ["ben", "cleo"]) await team.member(name);
  team.people("user", "role", "olga", "owner");
  team.people("group", "rotate", "oncall", "olga", "ben", "--yes");
  const page = await team.sign_in("olga");
  const dialog = page.getByRole("dialog");
  const field = (name) => dialog.getByLabel(name, { exact: true });

  await test.step("a drag out of the dialog leaves it open, and a click beside it loses nothing", async () => {
    await settings(page, "Account");
    await field("Status").fill("on call");
    await field("Status").hover();
    await page.mouse.down();
    await page.mouse.move(2, 2);
    await page.mouse.up();
    await expect(field("Status")).toBeVisible();
    await page.mouse.click(2, 790);
    await expect(dialog).toHaveCount(0);
    await settings(page, "Account");
    await expect(field("Status")).toHaveValue("on call");
    await dialog.getByText("You have not saved this input yet.").waitFor();
  });

  await test.step("saving the status keeps a name that another device has set", async () => {
    await olga.ask({ type: "profile", full_name: "Olga Berg" });
    await press(page, "Save");
    await dialog.getByText("Saved.", { exact: true }).waitFor();
    const [{ full_name, status }] = (await olga.ask({ type: "profile" })).people;
    assert.deepEqual([full_name, status], ["Olga Berg", "on call"]);
    await press(page, "Close");
  });

  await test.step("changing a rotation keeps a person whom a colleague has added", async () => {
    await administer(page, "Groups", "oncall", "Rotate", "30 min");
    await page.keyboard.press("Escape");
    await press(page, "Rotate");
    await expect(field("Escalate after")).toHaveValue("30 min");
    team.people("group", "rotate", "oncall", "olga", "ben", "cleo", "--yes");
    await press(page, "Continue", "Rotate", "Done", "oncall", "Rotate");
    await expect(field("People, in order")).toHaveValue(/cleo/);
    await expect(field("Escalate after")).toHaveValue("30 min");
    await expect(dialog.getByRole("button", { name: "Discard" })).toHaveCount(0);
  });
});

/** Presses Enter twice. The events have their own times, 130 ms apart, so a slow machine cannot part them. */
async function double_enter(page, between) {
  const session = await page.context().newCDPSession(page);
  const key = { key: "Enter", code: "Enter", windowsVirtualKeyCode: 13 };
  const press_at = async (timestamp) => {
    await session.send("Input.dispatchKeyEvent", { type: "keyDown", text: "\r", timestamp, ...key });
    await session.send("Input.dispatchKeyEvent", { type: "keyUp", timestamp, ...key });
  };
  const start = Date.now() / 1000;
  await press_at(start);
  await between();
  await press_at(start + 0.13);
}

test("a double Enter in a picker sends no draft, and a double click on a reaction counts once", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "lobby", "ops");
  const page = await team.sign_in("ann");
  const composer = page.getByRole("textbox", { name: "Message" });
  await room_link(page, "ops").click();
  await page.getByPlaceholder("Write to #ops").fill("half a thought");
  await room_link(page, "lobby").click();

  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Room or person" }).fill("ops");
  await double_enter(page, () => expect(page.getByPlaceholder("Write to #ops")).toBeFocused());
  await expect(composer).toHaveValue("half a thought");

  await page.getByRole("button", { name: "Emoji", exact: true }).click();
  await page.getByLabel("Search emoji").fill("rocket");
  await double_enter(page, () => expect(composer).toBeFocused());
  await expect(composer).toHaveValue(/🚀/);
  await page.keyboard.type("!");
  await page.keyboard.press("Enter");
  await expect(article(page, "half a thought")).toHaveAttribute("data-status", "sent");

  const bob = await team.member("bob", "lobby");
  const { id } = await ann.send("deploy?");
  await bob.ask({ type: "react", room: "lobby", id, emoji: "👍", on: true });
  await room_link(page, "lobby").click();
  await page.getByRole("button", { name: "👍 1: bob" }).dblclick({ delay: 50 });
  // The entries of a room reach the node in order.
  await say_and_wait(page, "approved");
  await page.getByRole("button", { name: "👍 2: you and bob" }).waitFor();
});

test("an editor asks before it overwrites a change from elsewhere", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann", "lobby");
  const { id } = await ann.send("first words");
  const page = await team.sign_in("ann");
  const composer = page.getByRole("textbox", { name: "Message" });
  await article(page, "first words").waitFor();
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 10_000);

  await composer.press("ArrowUp");
  await composer.fill("from here");
  await ann.ask({ type: "edit", room: "lobby", id, text: "from the phone" });
  await article(page, "from the phone").waitFor();
  await composer.press("Enter");
  await composer.press("Enter");
  await page.getByText("This message was edited elsewhere meanwhile.").waitFor();
  await page.clock.runFor(1000);
  await composer.press("Enter");
  await article(page, "from here").waitFor();

  await page.getByRole("button", { name: "Set a topic", exact: true }).click();
  const topic = page.getByRole("textbox", { name: "Topic" });
  await topic.fill("tea");
  await ann.ask({ type: "topic", room: "lobby", topic: "coffee" });
  await page.getByRole("button", { name: "coffee" }).waitFor();
  await topic.press("Enter");
  await topic.press("Enter");
  await page.getByText("The topic was changed to “coffee” meanwhile.").waitFor();
  await expect(page.getByRole("button", { name: "Save topic" })).toBeDisabled();
  await page.clock.runFor(1000);
  await topic.press("Enter");
  await page.getByRole("button", { name: "tea", exact: true }).waitFor();
});

test("without a connection, the topic's form stays open, and a phone still shows the room's name", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  await team.member("ann", "general");
  const page = await team.sign_in("ann", { ...TOUCH_PHONE, viewport: { width: 375, height: 667 } }, `${team.url}#general`);
  await page.getByRole("button", { name: "Set a topic", exact: true }).click();
  await page.getByRole("textbox", { name: "Topic" }).fill("tea");
  await team.stop_servers();
  await page.getByRole("button", { name: "Try now" }).waitFor();
  const title = page.getByRole("heading", { name: "general", level: 1 });
  assert.ok(await title.evaluate((heading) => heading.scrollWidth <= heading.clientWidth));
  await page.getByRole("button", { name: "Save topic", exact: true }).click();
  await page.getByText("There is no connection at the moment.").waitFor();

  await team.start_servers();
  await page.getByText("The connection is back.").waitFor();
  await page.getByRole("button", { name: "Save topic", exact: true }).click();
  await page.getByRole("button", { name: "tea", exact: true }).waitFor();
});

test("an edit that has waited returns to the composer if another device has edited the message", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  await (await team.member("ann", "lobby")).send("first words");
  const page = await team.sign_in("ann");
  const composer = page.getByRole("textbox", { name: "Message" });
  await article(page, "first words").waitFor();
  await team.stop_servers();
  await page.getByRole("button", { name: "Try now" }).waitFor();
  await say(page, "/edit from the train");
  await page.getByText("Waiting to be sent: your edit").waitFor();
  await page.goto("about:blank");

  await team.start_servers();
  const other = await team.sign_in("ann");
  await article(other, "first words").waitFor();
  await say(other, "/edit from the desk");
  await article(other, "from the desk").getByText("edited").waitFor();
  await page.goto(team.url);
  await expect(composer).toHaveValue("from the train");
  await article(page, "from the desk").waitFor();
});
