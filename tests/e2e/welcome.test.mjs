// Tests a team's first day in Chromium: the owner's link, the welcome, the invitation, and where new members land.

import assert from "node:assert/strict";

import { administer, credential, press, settings, table_row } from "./support/administration.mjs";
import { prevent_polling, room_is_open, say, say_and_wait } from "./support/browser.mjs";
import { account, article, complaints } from "./support/page-checks.mjs";
import { room_link, TOUCH_PHONE } from "./support/team.mjs";
import { expect, QUICK, test } from "./support/test.mjs";
import { accept, add_rooms, button, create_link, new_team, PASSWORD, PUBLIC_URL, welcome } from "./support/welcome.mjs";

const is_in = (page, room) => page.getByRole("heading", { name: room, level: 1 }).waitFor();

/** Returns the bridge's first frame on a new WebSocket. */
const greeting = (page) =>
  page.evaluate(async () => {
    const socket = new WebSocket(`ws://${location.host}/ws`);
    const { data } = await new Promise((resolve) => socket.addEventListener("message", resolve));
    socket.close();
    return JSON.parse(data);
  });

async function owner_of(team) {
  const owner = await team.open(team.owner_link);
  await accept(owner, "olga");
  await welcome(owner).waitFor();
  return owner;
}

test("the printed link makes the owner, whose one link lands people in her rooms; a stranger stays out", QUICK, async ({ browser, on_end }) => {
  const team = await new_team(browser, on_end);
  const olga = await team.open(team.owner_link);
  const seen = complaints(olga);
  await olga.getByText("This link makes you the owner of Acme.").waitFor();
  await expect(olga).toHaveTitle("Acme");
  await accept(olga, "olga");
  await welcome(olga).getByText("You own Acme.").waitFor();
  await button(olga, "Add general").click();
  await button(olga, "Remove general from the list").waitFor();
  await add_rooms(olga, "ops");
  const link = await create_link(olga);
  assert.ok(link.startsWith(`${PUBLIC_URL}#code=`), link);
  await olga.getByRole("img", { name: "QR code" }).locator("path[d]").waitFor();
  await olga.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await button(olga, "Copy").click();
  await olga.getByText("Copied.").waitFor();
  await expect.poll(() => olga.evaluate(() => navigator.clipboard.readText())).toBe(link);
  await welcome(olga).getByRole("checkbox", { name: "Notifications" }).waitFor();
  await button(olga, "Done").click();
  await is_in(olga, "general");

  const noor = await team.open(link);
  await noor.getByText("olga invites you to Acme.").waitFor();
  await noor.getByLabel("Your name").fill("Noor Haddad");
  await noor.getByText("Your user name will be noor.haddad.").waitFor();
  await noor.keyboard.press("Tab");
  await noor.keyboard.type(`${PASSWORD}\n`);
  await expect(noor).toHaveTitle("general · Acme");
  await room_is_open(noor);
  await noor.getByRole("complementary", { name: "Rooms and settings" }).getByText("Acme").waitFor();
  for (const room of ["lobby", "ops"]) await room_link(noor, new RegExp(`^${room}$`)).waitFor();
  await say_and_wait(noor, "hello, all");
  await article(olga, "hello, all").getByText("Noor Haddad").waitFor();
  await say(noor, "/team");
  await noor.getByText("Only administrators can see this.").waitFor();

  const ivo = await team.open(link, TOUCH_PHONE);
  await accept(ivo, "ivo");
  await article(ivo, "hello, all").waitFor();

  // On their next device, members open the same link.
  const laptop = await team.open(link);
  await laptop.getByLabel("Your name").fill("ivo");
  await laptop.getByLabel("New password").fill("not the one of ivo");
  await button(laptop, "Join").click();
  await laptop.getByText("The name ivo is taken, and this password does not sign in to it. For a new account, take ivo-2.").waitFor();
  await button(laptop, "I have an account").click();
  await button(laptop, "Sign in").waitFor();
  await expect(laptop.getByLabel("Your name")).toHaveValue("ivo");
  await laptop.goto(link.replace(PUBLIC_URL, team.url));
  await laptop.getByText("invites you").waitFor();
  await accept(laptop, "ivo");
  await room_link(laptop, /^general/).waitFor();
  assert.doesNotMatch(team.command("user", "list"), /ivo-2/);

  const stranger = await team.open();
  await stranger.getByRole("heading", { name: "Welcome to Acme" }).waitFor();
  await stranger.getByText("This chat is invite-only.").waitFor();
  await stranger.getByLabel("Your name").fill("eve");
  await button(stranger, "Sign in").click();
  await stranger.locator("#notice").getByText("Acme").waitFor();
  await stranger.goto(team.owner_link.replace(PUBLIC_URL, team.url));
  await stranger.getByRole("alert").getByText(/code/).waitFor();
  await expect(stranger.getByRole("log")).toHaveCount(0);
  assert.doesNotMatch(team.command("user", "list"), /eve/);
  assert.deepEqual(seen, []);
});

test("the welcome returns until it is done, and the owner changes name, rooms and link later", async ({ browser, on_end }) => {
  const team = await new_team(browser, on_end);
  const olga = await owner_of(team);
  const first = await create_link(olga);
  // The change from polling to a WebSocket would end the request for the link.
  await olga.addInitScript(prevent_polling);
  await olga.reload();
  await expect(olga.getByRole("textbox", { name: "Invitation link" })).toHaveValue(first);
  await olga.getByLabel("Rooms to add").fill("#general, Release Planning");
  await button(olga, "Use release-planning").click();
  await button(olga, "Remove release-planning from the list").waitFor();
  await olga.getByLabel("Team name").fill("A".repeat(61));
  await button(olga, "Done").click();
  await olga.getByRole("alert").getByText("60").waitFor();
  await olga.getByLabel("Team name").fill("Acme & <Söhne>");
  await olga.getByLabel("Rooms to add").fill("ops");
  await button(olga, "Done").click();
  await olga.waitForURL(/#general$/);
  await olga.reload();
  await expect(olga).toHaveTitle("general · Acme & <Söhne>");
  await room_is_open(olga);
  const app = await olga.evaluate(async () => document.querySelector("link[rel=manifest]").href);
  const { name, short_name, start_url } = await (await fetch(app)).json();
  assert.deepEqual([name, short_name, start_url], ["Acme & <Söhne>", "Acme & <Söhne>", "./"]);
  for (const wrong of ["", "a%0Ab", "a".repeat(61)])
    assert.equal((await (await fetch(`${team.url}manifest.webmanifest?name=${wrong}`)).json()).name, "chat");

  await administer(olga, "Team settings", "Rooms for new members", "Change rooms");
  await olga.getByRole("textbox", { name: "Rooms", exact: true }).fill("release-planning, ops");
  await press(olga, "Continue", "Done", "Invitations");
  assert.match(team.command("team", "show"), / release-planning, ops$/m);
  await table_row(olga, "team link").click();
  await press(olga, "Replace link", "Replace team link");
  const second = await credential(olga, "Link");
  await (await team.open(first)).getByRole("alert").getByText(/code/).waitFor();
  const ivo = await team.open(second);
  await accept(ivo, "ivo");
  await is_in(ivo, "release-planning");

  await press(olga, "Team settings", "Team name", "Rename");
  await olga.getByLabel("Team name").fill("Initech");
  await press(olga, "Continue", "Done", "Invitations");
  await expect(ivo).toHaveTitle("release-planning · Initech");
  await table_row(olga, "team link").click();
  await press(olga, "Revoke", "Revoke invitation", "Done");
  await (await team.open(second)).getByRole("alert").getByText(/code/).waitFor();
});

test("an open chat warns its owner but no guest, who lands in the team's rooms with a first password", async ({ browser, on_end }) => {
  const team = await new_team(browser, on_end);
  const olga = await owner_of(team);
  await add_rooms(olga, "general", "ops");
  await button(olga, "Done").click();
  const bar = (page) => page.getByRole("region", { name: "Open chat" });
  team.command("team", "set", "--access", "open", "--yes");
  await bar(olga).getByText("everybody who can reach it can read and write").waitFor();

  await expect
    .poll(async () => (await greeting(olga)).access, "the bridge has heard that the chat is open")
    .not.toBe("closed");
  const gus = await team.open();
  await gus.getByLabel("Your name").fill("Gus O'Neill");
  await button(gus, "Join").click();
  await is_in(gus, "lobby");
  await settings(gus, "Account", "Change your name");
  await gus.getByLabel("New name").fill("gus!");
  await gus.getByText("Names can't have “!”.").waitFor();
  await button(gus, "Use gus").click();
  await gus.keyboard.press("Enter");
  await gus.getByText("You are gus.").waitFor();
  await press(gus, "Close");
  await account(gus, "Set a password");
  await gus.getByLabel("New password").fill(PASSWORD);
  await gus.keyboard.press("Enter");
  await gus.getByText("is yours").waitFor();
  await gus.keyboard.press("Escape");
  await is_in(gus, "general");
  await room_link(gus, /^ops$/).waitFor();
  await expect(bar(gus)).toHaveCount(0);

  await button(olga, "Make it invite-only…").click();
  await press(olga, "Make invite-only", "Make invite-only", "Done", "Close");
  await bar(olga).waitFor({ state: "detached" });
  team.command("team", "set", "--access", "open", "--yes");
  await button(olga, "Hide").click();
  await olga.reload();
  await room_is_open(olga);
  await administer(olga, "Team settings");
  await table_row(olga, "Access").getByText("open").waitFor();
  await expect(olga.locator('[aria-label="Open chat"]')).toHaveCount(0);
});

test("without a public address, the welcome says that its link works only on this machine", async ({ browser, on_end }) => {
  const olga = await owner_of(await new_team(browser, on_end, { args: [] }));
  await create_link(olga);
  await olga.getByText("This link works only on this machine.").waitFor();
});

