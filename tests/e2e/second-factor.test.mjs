// Tests two-factor authentication and "Secure my account" in the web app.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { settings } from "./support/administration.mjs";
import { room_is_open, say } from "./support/browser.mjs";
import { button, code_field, code_of, give_password, read_setup, type_code } from "./support/second-factor.mjs";
import { DESKTOP, empty_team, PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const refusal = (page, text) => page.getByRole("alert").getByText(text).waitFor();

/** Opens the link of a code on a new device, and fills in its form. */
async function follow(team, code, name, password) {
  const page = await (await team.browser.newContext(DESKTOP)).newPage();
  await page.goto(`${team.url}#code=${code}`);
  if (name !== null) await page.getByLabel("Your name").fill(name);
  await page.getByLabel("New password").fill(password);
  await page.keyboard.press("Enter");
  return page;
}

test("a member sets it up, signs in with a code by WebSocket and by polling, and turns it off", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  await team.member("maya");
  const page = await team.sign_in("maya");
  await settings(page, "Two-factor authentication");
  await button(page, "Set it up").click();
  const { key, recovery } = await read_setup(page);
  const link = await page.getByRole("link", { name: "Open in an app" }).getAttribute("href");
  assert.equal(new URL(link).searchParams.get("secret"), key);
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  assert.ok(readFileSync(await file.path(), "utf8").endsWith(`${recovery.join("\n")}\n`));
  await page.getByLabel("Your password").fill(PASSWORD);
  await type_code(page, code_of(key, 5));
  await refusal(page, "not the code");
  await type_code(page, code_of(key));
  await page.getByText("It is on.").waitFor();

  for (const [url, code] of [[team.url, code_of(key, 1)], [`${team.url}?transport=poll`, recovery[0]]]) {
    const other = await give_password(team.browser, url, "maya", DESKTOP);
    await type_code(other, code_of(key, 5));
    await refusal(other, "that code is wrong");
    await type_code(other, code);
    await room_is_open(other);
  }

  await page.keyboard.press("Escape");
  await say(page, "/2fa off");
  await type_code(page, recovery[1]);
  await page.getByText("It is off.").waitFor();
});

test("where it is required, an invitation sets it up, and the team's link and a reset link ask for a code", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const olga = await team.member("olga");
  team.people("user", "role", "olga", "owner");
  await olga.ask({ type: "second_factor_policy", required: true });
  const { ticket } = await olga.ask({ type: "team_invitation", action: "create" });
  const page = await follow(team, ticket, "tom", PASSWORD);
  const { key, recovery } = await read_setup(page);
  await type_code(page, code_of(key, 5));
  await refusal(page, "not the code");
  await type_code(page, code_of(key));
  await room_is_open(page);

  const phone = await follow(team, ticket, "tom", PASSWORD);
  await type_code(phone, code_of(key, 1));
  await room_is_open(phone);

  const reset = await olga.ask({ type: "ticket", for: "password", user: "tom" });
  const laptop = await follow(team, reset.ticket, null, "coffee at nine");
  await code_field(laptop).waitFor();
  await expect(laptop.getByRole("alert")).toHaveText("", { useInnerText: true });
  await type_code(laptop, recovery[0]);
  await room_is_open(laptop);
});

test("a member ends one webhook, and then secures her account", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end);
  const thief = await team.member("maya");
  const hooks = [];
  for (const name of ["backup", "spy"]) hooks.push(await thief.ask({ type: "app", name, rooms: ["lobby"] }));
  const working = () =>
    Promise.all(hooks.map(async ({ token }) => (await fetch(`${team.url}hook/${token}`, { method: "POST", body: '{"text":"hi"}' })).ok));
  const page = await team.sign_in("maya");
  const phone = await team.sign_in("maya");
  await say(page, "/devices");
  await page.getByRole("button", { name: "Revoke: the webhook backup" }).click();
  await page.getByText("Ended: the webhook backup").waitFor();
  assert.deepEqual(await working(), [false, true]);

  await page.keyboard.press("Escape");
  await say(page, "/signout all");
  await page.getByRole("list", { name: "What will be revoked" }).getByText("the webhook spy").waitFor();
  await page.getByLabel("Current password").fill(PASSWORD);
  await page.getByLabel("New password").fill("coffee at nine");
  await button(page, "Secure my account").click();
  await page.getByRole("list", { name: "What was revoked" }).getByText("the webhook spy").waitFor();
  assert.deepEqual(await working(), [false, false]);
  await phone.getByLabel("Password", { exact: true }).waitFor();
  await page.keyboard.press("Escape");
  await room_is_open(page);
});
