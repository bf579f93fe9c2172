// Tests that the web app shows what waits during an outage, and that it reaches the node afterwards.

import { assert_accessible } from "./support/axe.mjs";
import { worker_is_active } from "./support/browser.mjs";
import { article, is } from "./support/page-checks.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const stored = async (page) => JSON.stringify(await page.context().storageState({ indexedDB: true }));

test("after a start without servers, a page to a group is acknowledged and a reaction waits", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  await team.member("ann", "lobby");
  const bob = await team.member("bob", "lobby");
  team.people("group", "set", "oncall", "ann");
  const page = await team.sign_in("ann");
  await bob.send("restart the shop?");
  await bob.ask({ type: "urgent", id: (await bob.send("@oncall the shop is down")).id });
  await expect.poll(() => stored(page)).toMatch(/pages[^\]]+the shop is down/);
  await worker_is_active(page);
  await team.stop_servers();
  await page.reload();

  const bar = page.getByRole("region", { name: "Pages" });
  await expect(bar).toContainText("the shop is down");
  await bar.getByRole("button", { name: "Acknowledge" }).click();
  await expect(article(page, "the shop is down")).toContainText("Waiting to be sent: your acknowledgement");
  const question = article(page, "restart the shop?");
  await question.hover();
  await page.getByRole("button", { name: "React with thumbs up" }).click();
  await expect(question.getByRole("button", { name: "👍 1" })).toHaveAttribute("aria-pressed", "true");
  await expect(question).toContainText("Waiting to be sent: your reaction 👍");
  await assert_accessible(page, "waiting changes");

  await team.start_servers();
  await expect(page.getByText("Waiting to be sent")).toHaveCount(0, { timeout: 30_000 });
  await expect(article(page, "the shop is down")).toContainText("ann has acknowledged it");
  await expect(question.getByRole("button", { name: "👍 1" })).toBeVisible();
});

test("without servers, the list of pages still has those that wait, and a snooze fails", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  await team.member("ann", "lobby");
  const bob = await team.member("bob", "lobby");
  const page = await team.sign_in("ann");
  for (const text of ["the shop is down", "the disk is full"]) await bob.ask({ type: "urgent", id: (await bob.send(`@ann ${text}`)).id });
  await expect.poll(() => stored(page)).toMatch(/pages.+the disk is full/);
  await worker_is_active(page);
  await team.stop_servers();
  await page.reload();

  const bar = page.getByRole("region", { name: "Pages" });
  await bar.getByRole("button", { name: "Snooze" }).click();
  await page.getByRole("dialog").getByText("There is no connection").waitFor();
  await bar.getByRole("button", { name: "1 more" }).click();
  const waiting = page.getByRole("list", { name: "Waiting pages" }).getByRole("listitem");
  await expect(waiting).toHaveCount(2);
  await assert_accessible(page, "waiting pages");
  await waiting.filter({ hasText: "the disk is full" }).getByRole("button", { name: "Acknowledge" }).click();
  await expect(waiting).toHaveText([/the shop is down/]);
});

test("a profile whose answer is lost ends as saved", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("ann", "lobby");
  const page = await team.sign_in("ann");
  let is_cut = false;
  await page.routeWebSocket(/\/ws\b/, (socket) => {
    socket.connectToServer().onMessage((text) => {
      if (is_cut || !text.includes("Ann Berg")) return socket.send(text);
      is_cut = true;
      return socket.close();
    });
  });
  await page.reload();
  await is(page, "online");
  await page.getByRole("button", { name: "Settings" }).click();
  const dialog = page.getByRole("dialog", { name: "Settings" });
  await dialog.getByRole("button", { name: "Account", exact: true }).click();
  await dialog.getByLabel("Full name").fill("Ann Berg");
  await dialog.getByRole("button", { name: "Save" }).click();
  await expect(dialog.getByText("Saved.")).toBeVisible();
  await expect(dialog.getByText("did not answer")).toHaveCount(0);
  expect(is_cut).toBe(true);
});
