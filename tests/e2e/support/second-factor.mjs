// Two-factor authentication in the web app, with `oathtool` as the authenticator app.

import { execFileSync } from "node:child_process";

import { press } from "./administration.mjs";
import { room_is_open, say } from "./browser.mjs";
import { empty_team, PASSWORD } from "./team.mjs";

export const button = (page, name) => page.getByRole("button", { name, exact: true });
export const code_field = (page) => page.getByLabel("Code from your authenticator app");

/** Each code works once. Nodes also take that of the next 30 seconds, which `steps` = 1 gives without a wait. */
export function code_of(key, steps = 0) {
  const now = `@${Math.floor(Date.now() / 1000) + 30 * steps}`;
  return execFileSync("oathtool", ["--totp", "-b", "--now", now, key]).toString().trim();
}

export async function type_code(page, code) {
  await code_field(page).fill(code);
  await page.keyboard.press("Enter");
}

/** Returns the key and the recovery codes of the setup on the web app. */
export async function read_setup(page) {
  const key = (await page.getByTestId("factor-key").innerText()).replaceAll(" ", "");
  return { key, recovery: await page.getByRole("list", { name: "Recovery codes" }).getByRole("listitem").allInnerTexts() };
}

/** Opens `url` on a new device, and sends a member's name and password. */
export async function give_password(browser, url, name, device) {
  const page = await (await browser.newContext(device)).newPage();
  await page.goto(url);
  await page.getByRole("textbox", { name: "Your name" }).fill(name);
  await page.keyboard.press("Enter");
  await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
  await page.keyboard.press("Enter");
  return page;
}

/** Opens each view with which an owner protects her account and the chat, and calls `look` with the page and a name. */
export async function each_security_view(browser, on_end, device, look) {
  const team = await empty_team(browser, on_end);
  const maya = await team.member("maya");
  const tom = await team.member("tom");
  team.people("user", "role", "maya", "owner");
  await maya.ask({ type: "app", name: "backup", rooms: ["lobby"] });
  await tom.ask({ type: "app", name: "builds", rooms: ["lobby"] });
  await maya.ask({ type: "rank", user: "tom", rank: "administrator" });
  await maya.ask({ type: "team_invitation", action: "create" });
  await maya.ask({ type: "set_team", welcomed: true });
  const page = await team.sign_in("maya", device);
  const dialog = page.getByRole("dialog");
  const see = async (text, what) => {
    await dialog.getByText(text).first().waitFor();
    await look(page, what);
  };
  const open = async (command) => {
    await page.keyboard.press("Escape");
    await say(page, command);
  };

  await say(page, "/2fa required");
  await press(page, "Make it required", "Done");
  await say(page, "/2fa");
  await see("This chat requires it", "second factor due");
  await button(page, "Set it up").click();
  const { key } = await read_setup(page);
  await look(page, "second factor setup");
  await page.getByLabel("Your password").fill(PASSWORD);
  await type_code(page, code_of(key));
  await see("Turn it off…", "second factor on");
  await button(page, "Turn it off…").click();
  await see("No phone at hand?", "second factor off");

  for (const [name, what] of [["maya", "sign-in code"], ["tom", "sign-in setup"]]) {
    const other = await give_password(team.browser, team.url, name, device);
    await code_field(other).waitFor();
    const own_key = name === "tom" ? (await read_setup(other)).key : key;
    await look(other, what);
    await type_code(other, code_of(own_key, 1));
    await room_is_open(other);
    await other.context().close();
  }

  await open("/people tom");
  await press(page, "tom", "Rename");
  await see("Free the old name", "rename");
  await press(page, "Close");
  await open("/ban tom");
  await press(page, "Ban tom", "Create a new team link", "Create team link");
  await see("Everybody who has the team link can join", "ban");
  await press(page, "Close");

  await open("/devices");
  await see("the webhook backup", "ways in");
  await button(page, "Secure my account").click();
  await see("Current password", "secure");
  await page.getByLabel("Current password").fill(PASSWORD);
  await page.getByLabel("New password").fill("coffee at nine");
  await page.keyboard.press("Enter");
  await see("These were revoked", "secured");
  await page.context().close();
}
