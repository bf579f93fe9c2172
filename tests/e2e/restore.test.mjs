// Tests what an open web app shows after the chat was restored from a backup.

import { assert_accessible } from "./support/axe.mjs";
import { say_and_wait } from "./support/browser.mjs";
import { shows } from "./support/page-checks.mjs";
import { run_chat } from "./support/programs.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

test("after a restore the room has the server's state, and one's own lost message is sent again", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const chat = (...words) => run_chat([...words, `${team.folder}/backup`, "--data", `${team.folder}/n1`], team.env());
  const [, bob] = [await team.member("ann"), await team.member("bob")];
  const { id } = await bob.send("promote db1");
  const page = await team.sign_in("ann");
  chat("backup", "--without-secret");
  await bob.ask({ type: "edit", room: "lobby", id, text: "promote db2", nonce: "edit" });
  await bob.send("deploys are frozen");
  await say_and_wait(page, "until Monday");
  const stored = async () => JSON.stringify(await page.context().storageState({ indexedDB: true }));
  await expect.poll(stored).toContain("deploys are frozen");

  await team.stop_servers();
  chat("restore", "--replace");
  await team.start_servers();
  await shows(page, ["promote db1"], 40_000);
  await expect.poll(stored).not.toContain("promote db2");
  await page.reload();
  await page.getByRole("button", { name: "Show lost messages" }).click();
  const lost = page.getByRole("list", { name: "Lost messages" }).getByRole("listitem");
  await expect(lost).toContainText(["deploys are frozen", "until Monday"]);
  await assert_accessible(page, "the lost messages");
  await page.getByRole("button", { name: "Send again" }).click();
  await page.getByRole("button", { name: "Delete from this device" }).click();
  await shows(page, ["promote db1", "until Monday"]);
  await expect.poll(stored).not.toContain("deploys are frozen");
});

test("a private room that the backup lacks is among the lost messages, although the bridge kept the session", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const chat = (...words) => run_chat([...words, `${team.folder}/backup`, "--data", `${team.folder}/n1`], team.env());
  const ann = await team.member("ann");
  const page = await team.sign_in("ann");
  chat("backup", "--without-secret");
  await ann.ask({ type: "create", room: "&incident" });
  await ann.ask({ type: "send", room: "&incident", text: "the spare key is in the safe" });
  await page.reload();
  await expect.poll(async () => JSON.stringify(await page.context().storageState({ indexedDB: true }))).toContain("spare key");

  await team.stop_node();
  chat("restore", "--replace");
  await team.start_node();
  await page.getByRole("button", { name: "Show lost messages" }).click({ timeout: 40_000 });
  await expect(page.getByRole("list", { name: "Lost messages" })).toContainText("spare key");
});
