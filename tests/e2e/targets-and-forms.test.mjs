// Tests that a press acts only on what the user has seen, and that a form neither loses nor overwrites anything.

import assert from "node:assert/strict";

import { administer, press, settings } from "./support/administration.mjs";
import { say } from "./support/browser.mjs";
import { article } from "./support/stack.mjs";
import { empty_team, room_link } from "./support/team.mjs";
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
