// An owner does the everyday jobs of an administrator, without any command.

import assert from "node:assert/strict";

import { administer, credential, press, table_row } from "./support/administration.mjs";
import { complaints } from "./support/page-checks.mjs";
import { DESKTOP, empty_team, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

async function owner_on(browser, on_end, device) {
  const team = await empty_team(browser, on_end);
  const script = await team.member("olga", "design", "ops");
  const leaver = await team.member("leo", "ops");
  team.people("user", "role", "olga", "owner");
  team.people("team", "set", "--access", "invite-only", "--yes");
  await script.ask({ type: "set_team", welcomed: true });
  const page = await team.sign_in("olga", device);
  if (device.isMobile) await page.getByRole("button", { name: "Show rooms" }).click();
  await administer(page);
  return { team, page, leaver };
}

test("the audit log suggests people, and an external member's invitation only possible rooms", async ({ browser, on_end }) => {
  const { page, leaver } = await owner_on(browser, on_end, DESKTOP);
  await leaver.ask({ type: "profile", full_name: "Leo Lindqvist" });
  await press(page, "Audit log");
  const person = page.getByRole("combobox", { name: "Person" });
  await person.fill("Leo Lind");
  await expect.poll(() => person.evaluate((input) => Array.from(input.list.options, ({ value }) => value))).toEqual(["leo"]);

  await press(page, "Invitations", "Invite an external member");
  await page.getByRole("button", { name: "+ ops" }).waitFor();
  await expect(page.getByRole("button", { name: "+ lobby" })).toHaveCount(0);
});

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: TOUCH_PHONE })) {
  test(`the Administration view on a ${name}`, async ({ browser, on_end }) => {
    const { team, page, leaver } = await owner_on(browser, on_end, device);
    const seen = complaints(page);
    const dialog = page.getByRole("dialog");
    const invitations = () => team.people("invitation", "list");

    await test.step("changes nothing by looking, and fits the screen", async () => {
      const before = team.people("audit-log");
      for (const list of ["Invitations", "Rooms", "Groups", "Apps and webhooks", "Audit log", "People"]) {
        await press(page, list);
        await dialog.getByText(/in total|none yet/).waitFor();
        await expect
          .poll(() => dialog.locator("nav + div").evaluate((pane) => pane.scrollWidth <= pane.clientWidth), list)
          .toBe(true);
      }
      assert.deepEqual([team.people("audit-log"), invitations()], [before, []]);
    });

    await test.step("finds who lacks two-factor authentication", async () => {
      await dialog.getByLabel("Two-factor").selectOption("on");
      await dialog.getByText("Nothing matches.").waitFor();
      await dialog.getByLabel("Two-factor").selectOption("off");
      await dialog.getByText("2 found.").waitFor();
    });

    await test.step("admits a contractor for a month, and keeps the form after a mistake", async () => {
      await press(page, "Invite an external member", "+ design");
      await dialog.getByLabel("Last day").fill("2020-01-31");
      await press(page, "Continue");
      await dialog.getByRole("alert").getByText("2020-01-31 is in the past").waitFor();
      await dialog.getByLabel("Last day").fill(new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10));
      await press(page, "Continue");
      await dialog.getByText(/They will see only design, .* until the end of \d{4}-/).waitFor();
      assert.deepEqual(invitations(), []);
      await press(page, "Create invitation");
      assert.match(await credential(page, "Link"), /#code=/);
    });

    await test.step("revokes one of five invitations", async () => {
      for (let count = 0; count < 4; count++) team.people("invitation", "create");
      await press(page, "Invitations");
      await table_row(page, "design").click();
      await press(page, "Revoke", "Revoke invitation", "Done");
      await dialog.getByText("4 in total.").waitFor();
      assert.ok(invitations().every(({ kind }) => kind === "member"));
    });

    await test.step("bans a leaver, and replaces their webhook", async () => {
      const { token } = await leaver.ask({ type: "app", name: "grafana", rooms: ["ops"] });
      const post = async (url) => (await fetch(url, { method: "POST", body: '{"text":"disk full"}' })).ok;
      await press(page, "People", "leo", "Ban (deactivate)", "Continue", "Ban leo", "Replace grafana");
      await dialog.getByText("grafana was created by leo").waitFor();
      assert.ok(await post(`${team.url}hook/${token}`));
      await press(page, "Replace grafana");
      assert.ok(await post(await credential(page, "Webhook URL")));
      assert.ok(!(await post(`${team.url}hook/${token}`)));
    });

    await test.step("sets a room's retention", async () => {
      await press(page, "Rooms", "ops", "Set retention");
      await dialog.getByLabel("Days to keep messages").fill("90");
      await press(page, "Continue", "Set retention", "Done");
      await table_row(page, "ops").getByText("90 days").waitFor();
    });
    assert.deepEqual(seen, []);
  });
}
