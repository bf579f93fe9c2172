// Tests whom the web app notifies: followed threads, mentions of nobody, groups and urgent messages.

import assert from "node:assert/strict";

import { administer, press, table_row } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { in_settings } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { article, composer } from "./support/stack.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("a followed thread keeps its unread mark until it is opened, and can be left", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya");
  const ivo = await team.member("ivo");
  const lena = await team.member("lena");
  const page = await team.sign_in("maya");
  await in_settings(page, () => page.getByLabel("Fold replies").uncheck());
  const question = await maya.send("Release on Thursday?");
  const answer = await ivo.send("fine by me", { reply_to: question.id });
  await article(page, "fine by me").getByTitle("A reply to the message above").waitFor();
  await expect(page.locator(".reply-quote")).toHaveCount(0);
  await until("the unfolded reply is read", async () => (await maya.ask({ type: "thread_state", id: question.id })).unread === 0);

  await in_settings(page, () => page.getByLabel("Fold replies").check());
  await lena.send("No, the demo is on that day", { reply_to: answer.id });
  await lena.send("lunch?");
  await until("the room is read", async () => (await maya.ask({ type: "unread", room: "lobby" })).rooms[0].count === 0);
  await page.getByRole("button", { name: "2 replies 1 new" }).waitFor();
  await page.getByRole("button", { name: "Threads 1 unread" }).click();
  await page.getByRole("complementary", { name: "Threads" }).getByText("Release on Thursday?").click();
  const thread = page.getByRole("complementary", { name: "Thread", exact: true });
  await thread.getByText("the demo").waitFor();
  await page.getByRole("button", { name: "Threads", exact: true }).waitFor();

  await thread.getByRole("button", { name: "Unfollow" }).click();
  await thread.getByRole("button", { name: "Follow", exact: true }).waitFor();
  assert.equal((await maya.ask({ type: "thread_state", id: question.id })).following, false);
});

test("a mention of nobody is not marked, and a group from the dialog mentions its people", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya");
  const noor = await team.member("noor.haddad");
  team.people("user", "role", "maya", "owner");
  const page = await team.sign_in("maya");
  await say(page, "@noor please look");
  const message = article(page, "please look");
  await message.getByRole("alert").getByText("nobody is named").waitFor();
  await expect(message.locator(".bg-accent-soft")).toHaveCount(0);
  await message.getByRole("button", { name: "Change to @noor.haddad" }).click();
  await message.locator(".bg-accent-soft").waitFor();
  await expect(message.getByRole("alert")).toHaveCount(0);

  await administer(page, "Groups", "Create group");
  await page.getByLabel("Name", { exact: true }).fill("oncall");
  await press(page, "+ noor.haddad", "Continue", "Done");
  await table_row(page, "oncall").getByText("noor.haddad").waitFor();
  await press(page, "Close");
  await composer(page).pressSequentially("@onc");
  await page.getByRole("option", { name: "oncall noor.haddad" }).click();
  await page.keyboard.type("the shop is slow\n");
  await article(page, "the shop is slow").locator(".bg-accent-soft").waitFor();
  const mentions = async () => (await noor.ask({ type: "mentions" })).messages.map(({ text }) => text);
  await until("noor is mentioned", async () => (await mentions()).includes("@oncall the shop is slow"));
});

test("an urgent message waits in a bar in any room, and a member who covers a shift takes all its pages", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const owner = await team.member("maya", "lobby", "dev");
  await team.member("ivo", "lobby", "dev");
  team.people("user", "role", "maya", "owner");
  await owner.ask({ type: "set_group", name: "oncall", users: ["maya"] });
  const maya = await team.sign_in("maya");
  const ivo = await team.sign_in("ivo");
  await room_link(ivo, "dev").click();
  await say(maya, "/urgent it names nobody");
  await maya.getByText("The message was sent, but is not urgent.").waitFor();

  await say(maya, "/urgent @ivo the shop is down");
  await article(maya, "the shop is down").getByText("waiting for ivo").waitFor();
  const bar = ivo.getByRole("alert").filter({ hasText: "Urgent from maya in #lobby" });
  await bar.getByRole("button", { name: "Acknowledge" }).click();
  await bar.waitFor({ state: "detached" });
  await article(maya, "the shop is down").getByText("ivo has acknowledged it").waitFor();

  await administer(maya, "Groups", "oncall", "Rotate", "+ ivo", "Continue");
  await maya.getByText("maya: from now").waitFor();
  await press(maya, "Rotate", "Done", "Close");

  await say(ivo, "/oncall");
  await table_row(ivo, "now").getByRole("button", { name: "maya" }).click();
  await press(ivo, "Cover", "Continue", "Cover", "Done", "Close");
  for (const text of ["the queue is stuck", "the disk is full"]) await say(maya, `/urgent @oncall ${text}`);
  await ivo.getByRole("button", { name: "1 more" }).waitFor();
  await say(ivo, "/ack all");
  await expect(maya.getByText("ivo has acknowledged it")).toHaveCount(3);

  await room_link(ivo, "lobby").click();
  await article(ivo, "the disk is full").getByRole("button", { name: "Resolve" }).click();
  await article(maya, "the disk is full").getByText("resolved after ivo had acknowledged it").waitFor();
});
