// People in different time zones set up a rotation, read its schedule and cover a shift.

import assert from "node:assert/strict";

import { administer, press, table_row } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { account, complaints } from "./support/page-checks.mjs";
import { article, composer } from "./support/stack.mjs";
import { DESKTOP, empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const NEW_YORK = { ...DESKTOP, timezoneId: "America/New_York", locale: "en-US" };

test("a viewer in New York covers a shift of a Berlin rotation, and list, form and confirmation agree", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const olga = await team.member("olga");
  const ben = await team.member("ben");
  await team.member("ann");
  await ben.ask({ type: "profile", full_name: "Benno Kraus" });
  team.people("user", "role", "olga", "owner");
  await olga.ask({ type: "set_group", name: "oncall", users: ["olga"] });
  await olga.ask({ type: "set_group", name: "leads", users: ["ben"] });
  const page = await team.sign_in("olga", NEW_YORK);
  const seen = complaints(page);
  const dialog = page.getByRole("dialog");
  const field = (name) => dialog.getByLabel(name, { exact: true });
  // In January, Berlin is always six hours ahead.
  const year = new Date().getFullYear() + 2;
  const weekday = new Date(`${year}-01-10T12:00Z`).toLocaleDateString("en-US", { weekday: "short", timeZone: "UTC" });

  await test.step("the rotation's form has pickers, and sends no half-filled time", async () => {
    await administer(page, "Groups", "oncall", "Rotate");
    await field("People, in order").fill("olga, benno kr");
    await press(page, "+ ben (Benno Kraus)", "+ ann", "30 min");
    await field("Time zone").fill("Europe/Berlin");
    await field("Escalate to").selectOption("leads");
    await field("First shift").pressSequentially("0110");
    await press(page, "Continue");
    await expect(field("First shift")).toBeFocused();
    await press(page, "Clear");
    assert.ok(await field("First shift").evaluate((input) => input.validity.valid));
    await field("First shift").fill(`${year}-01-03T09:00`);
    await press(page, "Continue", "Rotate", "Done", "Close");
  });

  await test.step("the shift begins at 3:00 everywhere", async () => {
    const start = new RegExp(`${weekday}, Jan 10, ${year}, 3:00\\sAM`);
    await account(page, "On call");
    await table_row(page, start).getByRole("button", { name: "ben" }).click();
    await dialog.getByRole("definition").getByText(start).waitFor();
    await press(page, "Cover");
    await expect(field("From")).toHaveValue(`${year}-01-10T03:00`);
    await expect(field("Until")).toHaveValue(`${year}-01-17T03:00`);
    await field("Until").fill(`${year}-01-10T15:30`);
    await press(page, "ann", "Continue");
    await expect(dialog.getByRole("status").first()).toContainText(new RegExp(`${weekday} 10 Jan ${year} 03:00 EST.*15:30 EST`));
    await press(page, "Cover", "Done");
    await expect(table_row(page, "cover 1")).toContainText(new RegExp(`ann.*${start.source}.*3:30\\sPM`));
  });
  assert.deepEqual(seen, []);
});

test("the people and a mention show who is on call, also after an external member has taken over", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const olga = await team.member("olga", "lobby", "ops");
  await team.member("ben");
  await team.member("cleo", "ops");
  team.people("user", "role", "olga", "owner");
  team.people("team", "set", "--access", "invite-only", "--yes");
  await olga.ask({ type: "set_team", welcomed: true });
  await olga.ask({ type: "set_external", user: "cleo", on: true, add: ["ops"] });
  team.people("group", "rotate", "oncall", "ben", "cleo", "--yes");
  const page = await team.sign_in("olga");
  const marked = page.getByRole("list", { name: "People" }).getByRole("listitem").filter({ hasText: "on call for @oncall" });
  await expect(marked).toContainText("ben");
  await composer(page).pressSequentially("@onc");
  await page.getByRole("option", { name: "oncall on call: ben" }).click();
  await page.keyboard.type("the shop is slow\n");
  await article(page, "the shop is slow").and(page.locator('[data-status="sent"]')).waitFor();
  await article(page, "the shop is slow").getByRole("button", { name: "@oncall" }).press("Enter");
  await page.getByRole("dialog").getByText("On call now: ben").waitFor();

  // cleo shares no room with ben.
  const cleo = await team.sign_in("cleo");
  await account(cleo, "On call");
  await table_row(cleo, "now").getByRole("button", { name: "somebody else" }).click();
  await press(cleo, "Cover", "Continue", "Cover", "Done", "Close");

  await page.getByRole("dialog").getByText("On call now: cleo (external)").waitFor();
  await expect(marked.filter({ hasText: "ben" })).toHaveCount(0);
  await press(page, "Close");
  await say(page, "/whois cleo");
  await page.getByRole("dialog").getByText("On call now for @oncall").waitFor();

  await press(page, "Close");
  await administer(page, "cleo", "Change last day");
  await page.getByLabel("never").check();
  await expect(page.getByLabel("Last day")).toBeDisabled();
  await press(page, "Continue");
  await page.getByRole("dialog").getByText("without an end date").waitFor();
});
