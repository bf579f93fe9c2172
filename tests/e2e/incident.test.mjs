// Follows an incident from its first page to its review: snoozing, handing over, the timeline, the list, and maintenance.

import assert from "node:assert/strict";

import { press, table_row } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { account, complaints } from "./support/page-checks.mjs";
import { article } from "./support/stack.mjs";
import { empty_team, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

const banner = (page) => page.getByRole("region", { name: "Pages" }).getByRole("alert");
const button = (parent, name) => parent.getByRole("button", { name, exact: true });
const thread = (page) => page.getByRole("complementary", { name: "Thread" });

async function send_page(author, text) {
  const { id } = await author.send(text);
  await author.ask({ type: "urgent", id });
  return id;
}

test("a page is snoozed, rings again and is handed over, and its thread and the list tell the story", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("ann");
  await team.member("bo");
  const cy = await team.member("cy");
  const ann = await team.sign_in("ann", TOUCH_PHONE);
  const bo = await team.sign_in("bo");
  const seen = [complaints(ann), complaints(bo)];
  const id = await send_page(cy, "@ann the disk is full");
  const message = (page) => article(page, "the disk is full").first();
  const events = (page) => thread(page).getByRole("list", { name: "Timeline of the page" }).getByRole("listitem");

  await test.step("a page without replies has a timeline", async () => {
    await button(message(bo), "Timeline").click();
    await expect(events(bo)).toHaveText([/\d:\d\d.* paged ann$/]);
  });

  await test.step("ann snoozes it by touch", async () => {
    await tap(button(banner(ann), "Snooze"));
    await press(ann, "Continue");
    await ann.getByRole("dialog").getByText("it rings again at").waitFor();
    await press(ann, "Done");
    await expect(banner(ann)).toHaveCount(0);
    await expect(message(bo)).toContainText(/snoozed by ann until .*\d:\d\d/);
  });

  await test.step("after a shorter snooze, it rings again", async () => {
    await cy.send("it is the log partition", { reply_to: id });
    await say(ann, "/ack disk 1s");
    await ann.getByText("Snoozed, and rings again at").waitFor();
    await expect(banner(ann)).toContainText("the disk is full");
  });

  await test.step("ann hands it over from the message", async () => {
    await tap(button(message(ann), "Hand over"));
    await ann.getByLabel("Who takes over").fill("bo");
    await press(ann, "Continue", "Done");
    await expect(message(ann)).toContainText("handed over by ann, waiting for bo");
    await button(banner(bo), "Acknowledge").click();
    await expect(banner(ann)).toHaveCount(0);
  });

  await test.step("the open thread has followed, with the reply in its place", async () => {
    const story = /paged ann.*ann snoozed.*it is the log partition.*ann snoozed.*handed.*bo.*bo acknowledged/s;
    await expect(thread(bo).getByRole("group", { name: "Messages of the thread" })).toContainText(story);
    await expect(thread(bo).getByRole("article")).toHaveCount(2);
  });

  await test.step("the list follows the page's end, and leads to its thread", async () => {
    await ann.getByRole("button", { name: "Show rooms" }).click();
    await account(ann, "Pages");
    await expect(table_row(ann, "the disk is full")).toContainText("acknowledged");
    await cy.ask({ type: "urgent", id, on: false });
    await expect(table_row(ann, "the disk is full")).toContainText("resolved");
    await tap(table_row(ann, "the disk is full").getByRole("button"));
    await press(ann, "Open thread");
    await expect(events(ann).last()).toContainText("resolved");
  });
  assert.deepEqual(seen, [[], []]);
});

test("a paused app's alert pages nobody until the pause ends", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const olga = await team.member("olga");
  team.people("user", "role", "olga", "owner");
  const { token } = await olga.ask({ type: "app", name: "monitor", rooms: ["lobby"] });
  const page = await team.sign_in("olga");
  await say(page, "/pause monitor 2h db1");
  await page.getByRole("dialog").getByRole("status").getByText('contain "db1" page nobody until').waitFor();
  await press(page, "Done");

  const alert = { event_action: "trigger", dedup_key: "disk", payload: { summary: "DiskFull db1", severity: "critical" } };
  await fetch(`${team.url}hook/${token}?urgent=olga`, { method: "POST", body: JSON.stringify(alert) });
  await expect(article(page, "DiskFull")).toContainText(/not paged: paused by olga until .*\d:\d\d/);
  await expect(banner(page)).toHaveCount(0);

  await say(page, "/pages state:paused");
  await table_row(page, "DiskFull").waitFor();
  await press(page, "End pause", "Continue", "Done");
  await expect(banner(page)).toContainText("DiskFull");
});
