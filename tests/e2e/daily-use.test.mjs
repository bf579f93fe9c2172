// Tests "also send to the room", "Next unread", reminders with a text, and a status that ends.
import { assert_accessible } from "./support/axe.mjs";
import { say } from "./support/browser.mjs";
import { article, in_settings } from "./support/page-checks.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("a reply that is also sent to the room appears there, live and after a reload", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const [ann, bob] = [await team.member("ann"), await team.member("bob")];
  await ann.send("maybe the disk", { reply_to: (await bob.send("Why does checkout fail?")).id });
  const [writer, reader] = [await team.sign_in("ann"), await team.sign_in("bob")];
  await writer.getByRole("button", { name: "1 reply" }).click();
  await writer.getByLabel("Also send to #lobby").check();
  await expect(writer.locator("[data-thread-composer]")).toBeFocused();
  await writer.keyboard.type("It was DNS\nthanks\n");
  await writer.getByText("Also sent to the room").waitFor();
  await assert_accessible(writer, "a reply that is in the room too");

  const rows = reader.getByRole("log").locator("article");
  await expect(rows).toContainText(["3 replies", "It was DNS"]);
  await reader.reload();
  await expect(rows).toHaveText([/3 replies/, /It was DNS/]);
  await say(reader, "/threads");
  await expect(reader.getByRole("complementary", { name: "Threads" })).toContainText("Newest reply: ann thanks");
  await assert_accessible(reader, "the newest reply of a thread");
});

test('"Next unread" alone gets through long rooms, a long message and a long thread', async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const [ann, bob] = [await team.member("ann", "ops", "db"), await team.member("bob", "ops", "db")];
  const question = await ann.send("why?");
  await bob.send("a line\n\n".repeat(60));
  for (const place of [{ room: "db" }, { room: "ops" }, { reply_to: question.id }])
    for (let n = 0; n < 60; n++) await bob.send(n === 59 ? "@ann look" : `line ${n}`, place);
  const page = await team.sign_in("ann");
  await expect(page).toHaveTitle(/^\(62\)/);
  await expect(async () => {
    await page.getByRole("button", { name: "Next unread" }).click();
    await expect(page.getByText("Nothing else is unread")).toBeVisible({ timeout: 600 });
  }).toPass({ timeout: 60_000, intervals: [0] });
  await expect.poll(async () => (await ann.ask({ type: "unread" })).rooms.filter(({ count }) => count > 0)).toEqual([]);
  await expect(page).toHaveTitle(/^\w/);
});

test("a reminder takes a text, and a status ends by itself", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const [ann, bob] = [await team.member("ann"), await team.member("bob")];
  await bob.send("hello");
  const page = await team.sign_in("ann");
  await article(page, "hello").waitFor();
  const minutes_until = (ts) => Math.round((ts / 1000 - Date.now()) / 60_000);
  await say(page, "/remind 20m check the replica");
  const reminders = async () => (await ann.ask({ type: "saved" })).entries.map((it) => [it.message.room, it.message.text, minutes_until(it.remind_at)]);
  await expect.poll(reminders).toEqual([["@ann", "check the replica", 20]]);

  const status_end = async () => minutes_until((await bob.ask({ type: "find_users", users: ["ann"] })).people[0].status_until);
  await say(page, "/status --for 1h at lunch");
  await expect.poll(status_end).toBe(60);
  await in_settings(page, async (dialog) => {
    await dialog.getByText("Account", { exact: true }).click();
    await dialog.getByLabel("Clear it").selectOption("in 4 hours");
    await assert_accessible(page, "the end of a status");
    await dialog.getByRole("button", { name: "Save" }).click();
    await expect.poll(status_end).toBe(240);
  });
  await bob.ask({ type: "profile", status: "in the lift", status_until: (Date.now() + 10_000) * 1000 });
  await expect(page.getByText("in the lift")).toBeVisible();
  await expect(page.getByText("in the lift")).toBeHidden({ timeout: 30_000 });
});
