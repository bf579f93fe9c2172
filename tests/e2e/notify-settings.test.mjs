// Tests that levels, do not disturb and quiet hours follow a user from the web app to other devices.

import assert from "node:assert/strict";

import { join_as, say } from "./support/browser.mjs";
import { account, room_menu } from "./support/page-checks.mjs";
import { DESKTOP, empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

async function answers(page, command, answer) {
  await say(page, command);
  await page.getByTestId("note").getByText(answer).waitFor();
}

test("the settings that ann makes in the web app hold on her other devices, and others see her pause", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const terminal = await team.member("ann", "ops");
  const page = await team.sign_in("ann", { ...DESKTOP, timezoneId: "Europe/Berlin" }, `${team.url}#ops`);
  const bob = await join_as(team.browser, `${team.url}#ops`, "bob");
  await answers(page, "/notify all", "Every message in #ops notifies you.");
  await answers(page, "/notify words oncall", "Keywords: oncall");
  await answers(page, "/dnd 1h", "Do not disturb until");
  const ann_for_bob = bob.getByRole("list", { name: "People" }).getByRole("listitem").filter({ hasText: "ann" });
  await ann_for_bob.getByText("do not disturb").waitFor();
  await account(page, "Resume notifications");
  await ann_for_bob.getByText("do not disturb").waitFor({ state: "detached" });

  await room_menu(page, "Notifications…");
  const dialog = page.getByRole("dialog", { name: "Notifications" });
  await expect(dialog.getByRole("checkbox", { name: "Your name without @" })).toBeChecked();
  await dialog.getByLabel("Until", { exact: true }).fill("06:30");
  await dialog.getByRole("button", { name: "Set quiet hours" }).click();
  await dialog.getByText("Every day 22:00-06:30 (Europe/Berlin).").waitFor();
  const { levels, words, quiet, zone } = await terminal.ask({ type: "notify" });
  assert.deepEqual([levels, words, quiet, zone], [{ ops: "all" }, ["oncall"], "22:00-06:30", "Europe/Berlin"]);

  await terminal.ask({ type: "notify", room: "ops", level: "none", pause: 30 });
  await dialog.getByText("Do not disturb until").waitFor();
  await expect(dialog.getByLabel("#ops")).toHaveValue("none");
});
