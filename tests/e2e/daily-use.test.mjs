// Tests "also send to the room" and "Next unread".
import { assert_accessible } from "./support/axe.mjs";
import { say } from "./support/browser.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("a reply that is also sent to the room appears there, live and after a reload", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const ann = await team.member("ann");
  const bob = await team.member("bob");
  await ann.send("maybe the disk", { reply_to: (await bob.send("Why does checkout fail?")).id });
  const writer = await team.sign_in("ann");
  const reader = await team.sign_in("bob");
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
  const ann = await team.member("ann", "ops", "db");
  const bob = await team.member("bob", "ops", "db");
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
