// Tests reading in the browser while all servers are down, and that stored messages leave the device.

import assert from "node:assert/strict";

import { writeFileSync } from "node:fs";
import { assert_accessible } from "./support/axe.mjs";
import { worker_is_active } from "./support/browser.mjs";
import { account, article, in_settings, is, room_menu } from "./support/page-checks.mjs";
import { run_chat } from "./support/programs.mjs";
import { empty_team, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const RUNBOOK = "promote db2";

/** Returns all that the web app keeps in IndexedDB and in local storage. */
const stored = async (page) => JSON.stringify(await page.context().storageState({ indexedDB: true }));
const keeps = (page, text) => expect.poll(() => stored(page), `${text} is stored`).toContain(text);
const drops = (page, text) => expect.poll(() => stored(page), `${text} is gone`).not.toContain(text);

/** Starts a chat whose room #ops has an old pin. ann's page shows the lobby. */
async function with_runbook(browser, on_end) {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const ann = await team.member("ann", "ops");
  const bob = await team.member("bob", "ops");
  const { id } = await bob.send(`**Failover**\n${"- check\n".repeat(20)}- ${RUNBOOK}`);
  await bob.ask({ type: "react", room: "ops", id, emoji: "📌", on: true });
  await ann.ask({ type: "save", id: (await bob.send("the vendor's number")).id });
  for (let n = 0; n < 70; n++) await bob.send(`line ${n}`);
  const page = await team.sign_in("ann");
  await keeps(page, RUNBOOK);
  return { team, ann, bob, page, id };
}

test("after a restart without servers a pin of another room is read, and its deletion reaches the device", async ({ browser, on_end }) => {
  const { team, bob, page, id } = await with_runbook(browser, on_end);
  const question = await bob.send("is the disk full?");
  await bob.send("yes, since noon", { reply_to: question.id });
  await Promise.all([keeps(page, "since noon"), worker_is_active(page)]);
  await team.stop_servers();
  await page.reload();
  await page.getByText(/Messages as of (Yesterday, )?\d/).waitFor();
  await room_link(page, "ops").click();
  await article(page, "line 55").waitFor();
  await page.getByRole("button", { name: "1 reply" }).click();
  await article(page, "since noon").waitFor();
  await page.getByRole("button", { name: "Saved" }).click();
  await page.getByText("the vendor's number").waitFor();
  await room_menu(page, "Pinned messages");
  await page.getByText(RUNBOOK).waitFor();
  await assert_accessible(page, "the offline copy");
  await room_link(page, "lobby").click();

  await team.start_servers(async () => {
    const again = await team.writer("bob", "ops", { token: bob.token });
    assert.equal((await again.ask({ type: "delete", room: "ops", id })).type, "ok");
    again.close();
  });
  await drops(page, RUNBOOK);
  await keeps(page, "line 69");
  await room_link(page, "ops").getByText("72 unread").waitFor();
});

test("offline, an urgent message is acknowledged, and a pin's file and corrections are read however busy another thread is", async ({ browser, on_end }) => {
  const { team, bob, page } = await with_runbook(browser, on_end);
  writeFileSync(`${team.folder}/failover.md`, "Run patronictl switchover\n");
  run_chat(["send", "--node", team.url, "--name", "cleo", "ops", "--file", `${team.folder}/failover.md`, "The steps"], team.env());
  const [{ id }] = (await bob.ask({ type: "history", room: "ops", limit: 1 })).messages;
  await bob.ask({ type: "react", room: "ops", id, emoji: "📌", on: true });
  await bob.send("Correction: birch first", { reply_to: id });
  const incident = await bob.send("Why does checkout fail?");
  for (let n = 0; n < 60; n++) await bob.send(`guess ${n}`, { reply_to: incident.id });
  await bob.ask({ type: "urgent", id: (await bob.send("@ann the shop is down")).id });
  const acknowledge = page.getByRole("button", { name: "Acknowledge" });
  await Promise.all([acknowledge.waitFor(), keeps(page, "guess 59"), keeps(page, "patronictl"), worker_is_active(page)]);
  await team.stop_servers();
  await is(page, "offline");
  await page.getByText("No connection.").waitFor();
  await acknowledge.click();

  await page.reload();
  await room_link(page, "ops").click();
  await expect(article(page, "Why does checkout fail?")).toContainText("10 not in the offline copy");
  await room_menu(page, "Pinned messages");
  const panel = page.getByRole("complementary");
  await panel.getByText("Run patronictl switchover").waitFor();
  await assert_accessible(page, "a pinned file");
  await panel.getByRole("button", { name: "1 reply" }).click();
  await article(panel, "birch first").waitFor();

  await team.start_servers();
  const again = await team.writer("bob", "ops", { token: bob.token });
  on_end(again.close);
  const state_for_bob = async () => (await again.ask({ type: "urgent_messages" })).messages[0].state;
  await expect.poll(state_for_bob).toBe("acknowledged");
  team.people("user", "erase", "cleo", "--yes");
  await drops(page, "patronictl");
});

test("the copy goes when the person or the owner turns it off, and at each kind of sign-out", async ({ browser, on_end }) => {
  const { team, ann, page } = await with_runbook(browser, on_end);
  const switches = [
    (on) => in_settings(page, () => page.getByLabel("Offline copy").setChecked(on)),
    (on) => team.people("team", "set", "--offline-copies", on ? "on" : "off", "--yes"),
  ];
  for (const turn of switches) {
    await turn(false);
    await drops(page, RUNBOOK);
    await turn(true);
    await keeps(page, RUNBOOK);
  }
  await account(page, "Sign out");
  await drops(page, RUNBOOK);

  const lost = await team.sign_in("ann");
  await keeps(lost, RUNBOOK);
  await lost.goto("about:blank");
  await ann.ask({ type: "sign_out", others: true });
  await lost.goto(team.url);
  await lost.getByLabel("Password", { exact: true }).waitFor();
  await drops(lost, RUNBOOK);
});
