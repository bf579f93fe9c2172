// Tests accounts in the web app: passwords, sign-in codes, invitations and devices, and how an owner moderates other
// users.

import assert from "node:assert/strict";

import { administer, credential, press, settings, table_row } from "./support/administration.mjs";
import { join_as, join_in, say } from "./support/browser.mjs";
import { account, article, complaints, is, shows, sign_out } from "./support/page-checks.mjs";
import { proxy } from "./support/proxy.mjs";
import { composer } from "./support/stack.mjs";
import { empty_team } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true };

let chat;
test.beforeEach(async ({ browser, on_end }) => {
  chat = await empty_team(browser, on_end);
});

const name_field = (page) => page.getByRole("textbox", { name: "Your name" });
const password_field = (page) => page.getByLabel("Password", { exact: true });

/** Opens the sign-in page in a new browser profile and types the name of a member (a user with a password). */
async function at_members_name(name, options = {}, url = chat.url) {
  const page = await (await chat.browser.newContext(options)).newPage();
  await page.goto(url);
  await name_field(page).fill(name);
  await page.keyboard.press("Enter");
  await page.getByText(`${name} belongs to somebody with a password.`).waitFor();
  return page;
}

async function choose_password(page, password) {
  await account(page, "Set a password");
  await page.getByLabel("New password").fill(password);
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("is yours").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

test("a guest chooses a password, is the same user on a phone, and signs the lost phone out", async () => {
  const laptop = await join_as(chat.browser, chat.url, "alice");
  const second_tab = await laptop.context().newPage();
  await second_tab.goto(chat.url);
  await is(second_tab, "online");
  const bob = await chat.writer("bob", "lobby");
  await bob.ask({ type: "send", room: "@alice", text: "the key is under the mat" });
  await laptop.getByRole("link", { name: "bob" }).click();
  await article(laptop, "the key is under the mat").waitFor();
  await laptop.getByRole("link", { name: "lobby" }).click();
  await choose_password(laptop, "tea at four");
  // When the user chooses a password, the server replaces the user's token. The other tab continues with the new token,
  // and no tab asks the user to sign in again.
  await say(second_tab, "from the other tab");
  await shows(laptop, ["from the other tab"]);

  const phone = await at_members_name("alice", PHONE);
  await expect(password_field(phone)).toBeFocused();
  await phone.getByRole("button", { name: "Use alice-2" }).waitFor();
  await password_field(phone).fill("tea at five");
  await phone.keyboard.press("Enter");
  await phone.getByRole("alert").getByText("wrong name or password").waitFor();
  await expect(password_field(phone)).toHaveValue("tea at five");
  await expect(password_field(phone)).toBeFocused();
  await password_field(phone).fill("tea at four");
  await phone.keyboard.press("Enter");
  await is(phone, "online");
  await phone.getByRole("button", { name: "Show rooms" }).click();
  await phone.getByRole("link", { name: "bob" }).click();
  await article(phone, "the key is under the mat").waitFor();

  await composer(laptop).fill("half a thought");
  await phone.getByRole("button", { name: "Show rooms" }).click();
  await settings(phone, "Account", "Change your password");
  await phone.getByLabel("Current password").fill("tea at four");
  await phone.getByLabel("New password").fill("coffee at nine");
  await phone.keyboard.press("Enter");
  await phone.getByRole("dialog").getByText("Your password is changed.").waitFor();
  for (const page of [laptop, second_tab]) {
    await page.getByText("because you have a new password").waitFor();
    await expect(name_field(page)).toHaveValue("alice");
  }
  await password_field(laptop).fill("coffee at nine");
  await laptop.keyboard.press("Enter");
  for (const page of [laptop, second_tab]) await is(page, "online");
  await expect(composer(laptop)).toHaveValue("half a thought");
  for (const page of [laptop, phone]) {
    const kept = await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, location.href]));
    assert.doesNotMatch(kept, /(tea|coffee) at|(tea|coffee)%20at/);
  }

  await phone.keyboard.press("Escape");
  await press(phone, "Close");
  await composer(phone).fill("another thought");
  await settings(laptop, "Devices");
  const dialog = laptop.getByRole("dialog");
  await dialog.getByText("this device").waitFor();
  const devices = dialog.getByRole("list", { name: "Devices" }).getByRole("listitem");
  await expect(devices).toHaveCount(2);
  await dialog.getByRole("button", { name: "Sign out Chrome on Linux" }).click();
  await dialog.getByText("Chrome on Linux is signed out.").waitFor();
  await expect(devices).toHaveCount(1);
  await phone.getByText("you were signed out on this device").waitFor();
  await is(laptop, "online");
  await password_field(phone).fill("coffee at nine");
  await phone.keyboard.press("Enter");
  await is(phone, "online");
  await expect(composer(phone)).toHaveValue("another thought");
});

test("signing out costs a guest the name; a member signs in again, also under a new name", async () => {
  const page = await join_as(chat.browser, chat.url, "carol");
  const seen = complaints(page);
  await account(page, "Sign out");
  const dialog = page.getByRole("dialog");
  await dialog.getByText("anybody can take the name carol").waitFor();
  await dialog.getByRole("button", { name: "Set a password instead" }).click();
  await page.getByLabel("New password").fill("tea at four");
  await page.keyboard.press("Enter");
  await dialog.getByText("carol is yours").waitFor();
  await page.keyboard.press("Escape");

  const noah = await chat.writer("noah", "lobby");
  await settings(page, "Account", "Change your name");
  const field = page.getByRole("textbox", { name: "New name" });
  await expect(field).toBeFocused();
  await field.fill("noah");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("the name noah is taken").waitFor();
  await expect(field).toBeFocused();
  await field.fill("carola");
  await page.keyboard.press("Enter");
  await page.getByText("You are carola now.").waitFor();
  await press(page, "Close");
  await noah.ask({ type: "nick", name: "norbert" });
  await page.getByRole("list", { name: "People" }).getByText("norbert").waitFor();
  await say(page, "/nick caro");
  await page.getByRole("button", { name: "caro: your account" }).waitFor();

  // The server must end the member's token too.
  const ending = page.waitForResponse((response) => response.request().postData()?.includes('"sign_out"') ?? false);
  await account(page, "Sign out");
  assert.equal((await ending).status(), 200);
  await password_field(page).waitFor();
  await page.reload();
  await expect(name_field(page)).toHaveValue("caro");
  await password_field(page).fill("tea at four");
  await page.getByRole("button", { name: "Show what is typed" }).click();
  await expect(password_field(page)).toHaveAttribute("type", "text");
  await page.getByRole("button", { name: "Sign in" }).click();
  await is(page, "online");
  // Then another person uses the same browser, as a guest with another name.
  await account(page, "Sign out");
  await page.getByRole("button", { name: "Use another name" }).click();
  await name_field(page).fill("dave");
  await page.keyboard.press("Enter");
  await is(page, "online");
  await sign_out(page);
  await page.getByRole("button", { name: "Join" }).waitFor();
  await expect(password_field(page)).toHaveCount(0);
  assert.deepEqual(seen, []);
});

test("a member signs in over polling too", async () => {
  const first = await join_in(await chat.browser.newContext(), `${chat.url}?transport=poll`, "erin");
  await choose_password(first, "tea at four");
  const other = await at_members_name("erin", {}, `${chat.url}?transport=poll`);
  await password_field(other).fill("tea at four");
  await other.keyboard.press("Enter");
  await is(other, "polling");
  await say(other, "polled");
  await shows(first, ["polled"]);
});

test("on a connection that others can read, the web app has no field for a password and says why", async () => {
  await chat.member("fred");
  const plain = await proxy(new URL(chat.url).host, { "x-forwarded-proto": "http" });
  try {
    const page = await at_members_name("fred", {}, `http://${plain.address}/`);
    await page.getByRole("alert").getByText("https").waitFor();
    await expect(page.locator("input[type=password]")).toHaveCount(0);
    await page.getByRole("button", { name: "Use fred-2" }).click();
    await is(page, "online");
    await account(page, "Set a password");
    await page.getByRole("dialog").getByText("Passwords need https").waitFor();
    await expect(page.locator("input[type=password]")).toHaveCount(0);
  } finally {
    plain.close();
  }
});

/** Opens a link in a new browser profile. */
async function at_link(link, options = {}) {
  const page = await (await chat.browser.newContext(options)).newPage();
  await page.goto(link);
  return page;
}

/** Opens the dialog for signing in on another device, and returns a link with the code that the dialog shows. */
async function device_link(page) {
  await account(page, "Sign in another device");
  const code = await page.getByRole("img", { name: /^(\w ){7}\w$/ }).textContent();
  // The dialog shows no QR code for a loopback address, because a phone could not open it.
  await page.getByText("Other devices cannot open 127.0.0.1").waitFor();
  await page.keyboard.press("Escape");
  return `${chat.url}#code=${code}`;
}

test("the code of one device signs in another, once and after a click", async () => {
  const laptop = await join_as(chat.browser, chat.url, "gina");
  const seen = complaints(laptop);
  const link = await device_link(laptop);
  const phone = await at_link(link, PHONE);
  await phone.getByText("Sign in as gina?").waitFor();
  await expect(phone).toHaveURL(chat.url);
  await expect(phone.getByRole("button", { name: "Sign in" })).toBeFocused();
  await phone.keyboard.press("Enter");
  await is(phone, "online");
  await say(phone, "from the phone");
  await shows(laptop, ["from the phone"]);

  // A code is valid only once, so the web app refuses it when somebody else types it.
  const other = await at_link(chat.url);
  await other.getByRole("button", { name: "I have a code" }).click();
  const field = other.getByRole("textbox", { name: "Code" });
  await field.fill(link.split("=")[1].toLowerCase());
  await other.keyboard.press("Enter");
  await other.getByRole("alert").getByText("This code is not valid").waitFor();
  await expect(field).toBeFocused();
  await other.getByRole("button", { name: "Cancel" }).click();
  await name_field(other).waitFor();
  assert.deepEqual(seen, []);
});

test("a browser that is signed in as somebody else changes the user only after a click", async () => {
  const hans = await chat.writer("hans", "lobby");
  const link_of_hans = async () => `${chat.url}#code=${(await hans.ask({ type: "ticket", for: "device" })).ticket}`;
  const ida = await join_as(chat.browser, chat.url, "ida");
  const second_tab = await ida.context().newPage();
  await second_tab.goto(chat.url);
  await is(second_tab, "online");
  await composer(ida).fill("a secret of ida's");
  const link = await link_of_hans();
  // Ida opens hans's sign-in link in a tab in which she is already signed in.
  await ida.goto(link);
  const dialog = ida.getByRole("dialog");
  await dialog.getByText("You are ida in this browser, and will be signed out here.").waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await expect(composer(ida)).toHaveValue("a secret of ida's");
  await ida.goto(link);
  await dialog.getByText("Sign in as hans?").waitFor();
  await dialog.getByRole("button", { name: "Sign in" }).click();
  for (const page of [ida, second_tab]) {
    await page.getByRole("button", { name: "hans: your account" }).waitFor();
    await is(page, "online");
    await expect(composer(page)).toHaveValue("");
  }
  // Ida's browser is now signed in as Hans. So another link for Hans changes nothing.
  await ida.goto(await link_of_hans());
  await dialog.getByText("You are hans in this browser already.").waitFor();
});

test("a guest who is somebody else on another device takes the conversations along, and can go back", async () => {
  const laptop = await join_as(chat.browser, chat.url, "xenia");
  const phone = await join_as(chat.browser, chat.url, "xenia-2");
  const second_tab = await phone.context().newPage();
  // This tab polls at first, because its first WebSocket fails. That session must not keep the guest signed in.
  let sockets = 0;
  await second_tab.routeWebSocket(/\/ws\b/, (socket) => (sockets++ === 0 ? socket.close() : socket.connectToServer()));
  await second_tab.goto(chat.url);
  await is(second_tab, "online");
  const bob = await chat.writer("bert", "lobby");
  await bob.ask({ type: "send", room: "@xenia-2", text: "the key is under the mat" });
  const conversation = (page) => page.getByRole("link", { name: "bert" });
  await conversation(phone).waitFor();

  // A link may come from a stranger. So the web app does not assume that xenia and xenia-2 are the same person, and
  // the user has to confirm it with the checkbox "Both are me".
  await phone.goto(await device_link(laptop));
  const dialog = phone.getByRole("dialog");
  await dialog.getByRole("checkbox", { name: "Both are me" }).check();
  await dialog.getByRole("button", { name: "Sign in" }).click();
  await phone.getByRole("button", { name: "xenia: your account" }).waitFor();
  await conversation(phone).click();
  await article(phone, "the key is under the mat").waitFor();
  await bob.ask({ type: "send", room: "@xenia-2", text: "have you found it?" });
  await article(phone, "have you found it?").waitFor();
  await conversation(laptop).click();
  await article(laptop, "the key is under the mat").waitFor();

  await account(phone, "Sign in as xenia-2 again");
  await dialog.getByRole("button", { name: "Sign in as xenia-2" }).click();
  await phone.getByRole("button", { name: "xenia-2: your account" }).waitFor();
  await conversation(phone).click();
  await article(phone, "have you found it?").waitFor();
  await phone.getByRole("button", { name: "xenia-2: your account" }).click();
  await expect(phone.getByRole("menuitem", { name: "again" })).toHaveCount(0);
});

/** Opens the web app as a new user who is an owner. */
async function join_as_owner(name) {
  await chat.member(name);
  chat.people("user", "role", name, "owner");
  return chat.sign_in(name);
}

test("an invitation asks for a name and a password unless it is revoked, and a reset needs no old password", async () => {
  const owner = await join_as_owner("olga");
  await administer(owner, "Invitations", "Invite a member", "Continue", "Create invitation");
  const revoked_link = await credential(owner, "Link");
  await press(owner, "Done");
  const invitation = table_row(owner, "olga");
  await invitation.click();
  await press(owner, "Revoke", "Revoke invitation", "Done");
  await invitation.waitFor({ state: "detached" });
  const guest = await at_link(revoked_link, PHONE);
  await guest.getByRole("alert").getByText("code").waitFor();
  await guest.getByRole("button", { name: "Cancel" }).click();

  await press(owner, "Invite a member", "Continue", "Create invitation");
  const link = await credential(owner, "Link");
  await owner.getByRole("button", { name: "Copy" }).click();
  await owner.getByRole("dialog").getByText("Copied.").waitFor();
  await guest.goto(link);
  await guest.getByText("olga invites you to this chat.").waitFor();
  // The link is not in the address bar any more, but reloading the page keeps the invitation.
  await guest.reload();
  await guest.getByText("olga invites you to this chat.").waitFor();
  await expect(name_field(guest)).toBeFocused();
  await name_field(guest).fill("dora");
  await guest.getByLabel("New password").fill("tea");
  await guest.keyboard.press("Enter");
  await guest.getByRole("alert").getByText("10 characters").waitFor();
  await guest.getByLabel("New password").fill("coffee at nine");
  await guest.keyboard.press("Enter");
  await is(guest, "online");

  const { secret: ticket } = chat.people("user", "reset-password", "dora", "--yes");
  const other = await at_link(`${chat.url}#code=${ticket}`);
  await other.getByText("Choose a new password, dora.").waitFor();
  await expect(name_field(other)).toHaveCount(0);
  await other.getByLabel("New password").fill("water at noon");
  await other.keyboard.press("Enter");
  await is(other, "online");
  await guest.getByText("because you have a new password").waitFor();
  const kept = await other.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, location.href]));
  assert.doesNotMatch(kept, new RegExp(`water|${ticket}`));
});

test("a closed chat says so, and how to get in", async () => {
  const guest = await join_as(chat.browser, chat.url, "karl");
  await chat.member("mona");
  chat.people("team", "set", "--access", "invite-only", "--yes");
  await guest.getByText("this chat is invite-only").waitFor();
  await password_field(guest).waitFor();
  const stranger = await at_link(chat.url);
  // The web bridge learns within two seconds that the chat is closed.
  await expect(async () => {
    await stranger.reload();
    await stranger.getByText("This chat is invite-only").waitFor({ timeout: 5000 });
  }, "the sign-in page says so before a name is typed").toPass({ timeout: 45_000 });
  await name_field(stranger).fill("mona");
  await stranger.keyboard.press("Enter");
  await password_field(stranger).waitFor();
  await stranger.getByRole("button", { name: "I have a code or an invitation" }).waitFor();
  await password_field(stranger).fill("tea at four");
  await stranger.keyboard.press("Enter");
  await is(stranger, "online");

  const { secret: ticket } = chat.people("invitation", "create");
  await guest.getByRole("button", { name: "I have a code or an invitation" }).click();
  await guest.getByRole("textbox", { name: "Code" }).fill(ticket);
  await guest.keyboard.press("Enter");
  await guest.getByLabel("New password").fill("coffee at nine");
  await guest.keyboard.press("Enter");
  // The server still reserves the name karl for the guest who was signed out.
  await guest.getByRole("alert").getByText("the name karl is taken").waitFor();
  await expect(name_field(guest)).toBeFocused();
  await name_field(guest).fill("karla");
  await guest.keyboard.press("Enter");
  await is(guest, "online");
});

test("a member lets a script write to a room, until its token is ended", async () => {
  await chat.member("sandra");
  const maker = await chat.sign_in("sandra");
  await settings(maker, "Your apps", "Create webhook");
  await maker.getByLabel("Name", { exact: true }).fill("backup");
  await press(maker, "+ lobby", "Continue");
  const token = await credential(maker, "Token");
  const send = (text) =>
    fetch(`${chat.url}send`, {
      method: "POST",
      headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json" },
      body: JSON.stringify({ room: "lobby", text }),
    });
  assert.equal((await send("all disks are saved")).status, 200);
  await press(maker, "Close");
  await shows(maker, ["all disks are saved"]);
  await settings(maker, "Your apps", "backup", "Revoke", "Revoke backup", "Done");
  assert.equal((await send("once more")).status, 401);
});

test("an owner bans and unbans somebody, and appoints an administrator; a banned person stays out", async () => {
  const owner = await join_as_owner("paula");
  const seen = complaints(owner);
  const guest = await join_as(chat.browser, chat.url, "rudi");
  await chat.member("quentin");
  const dialog = owner.getByRole("dialog");
  await owner.evaluate(() => {
    const { send } = WebSocket.prototype;
    window.sent = [];
    WebSocket.prototype.send = function (text) {
      window.sent.push(text);
      send.call(this, text);
    };
  });

  await administer(owner);
  await table_row(owner, "quentin").waitFor();
  await dialog.getByLabel("Search People").fill("rud");
  await table_row(owner, "quentin").waitFor({ state: "detached" });
  await press(owner, "rudi", "Ban (deactivate)");
  await dialog.getByRole("textbox", { name: "Reason" }).fill("<b>advertising</b>");
  await press(owner, "Continue", "Ban rudi");
  await dialog.getByText("The chat is open, so they can come back").waitFor();
  const sent = await owner.evaluate(() => window.sent);
  const ban = sent.find((text) => text.includes('"ban"'));
  assert.match(ban, /"user":"=\w+"/, "the request has the id, because somebody else may take the name meanwhile");
  const reason = guest.getByText("an administrator has banned you from this chat");
  await reason.waitFor();
  await press(owner, "Done", "rudi", "Unban", "Unban rudi", "Done");
  await guest.reload();
  await is(guest, "online");

  await dialog.getByLabel("Search People").fill("quentin");
  await press(owner, "quentin", "Make administrator", "Make quentin an administrator", "Done", "Close");
  const member = await chat.sign_in("quentin");
  await administer(member, "Audit log");
  await table_row(member, "paula made quentin an administrator").waitFor();
  await table_row(member, ": <b>advertising</b>").waitFor();
  await press(member, "Close");
  const open_menu = async (page) => {
    const row = page.getByRole("list", { name: "People" }).getByRole("listitem").filter({ hasText: "paula" });
    await row.hover();
    await row.getByRole("button", { name: /^More for / }).click();
  };
  await open_menu(guest);
  await expect(guest.getByRole("menuitem")).toHaveText(["Show profile", "Ignore paula"]);
  // An administrator sees an owner's details, but can change nothing.
  await open_menu(member);
  await member.getByRole("menuitem", { name: "Manage or ban…" }).click();
  await member.getByRole("dialog").getByRole("heading", { name: "paula" }).waitFor();
  await expect(member.getByRole("button", { name: /^Ban|^Reset/ })).toHaveCount(0);
  assert.deepEqual(seen, []);

  chat.people("user", "ban", "rudi", "--yes");
  await reason.waitFor();
  await expect(guest.locator("article[data-status=sent]")).toHaveCount(0);
  await guest.reload();
  await reason.waitFor();
  await guest.getByText(/ask an administrator to let you in again.*If your account was erased, ask for a new invitation/).waitFor();
  await expect(guest.getByRole("button", { name: "Try now" })).toHaveCount(0);
  await expect(composer(guest)).not.toBeEditable();
});

/** Returns the page of a visitor whom the bridge greets to an open chat. It learns of the change within two seconds. */
async function visitor_of_open_chat() {
  const page = await (await chat.browser.newContext()).newPage();
  await expect(async () => {
    const greeting = page.waitForEvent("websocket").then((socket) => socket.waitForEvent("framereceived"));
    const [{ payload }] = await Promise.all([greeting, page.goto(chat.url)]);
    assert.notEqual(JSON.parse(payload).access, "closed");
  }, "the bridge greets visitors of an open chat").toPass();
  return page;
}

test("a new owner bans by a command, closes the chat but keeps one guest, and opens it again", async () => {
  await chat.member("sarah");
  await chat.writer("bob", "lobby");
  const kept = await chat.writer("tom", "lobby");
  const owner = await chat.sign_in("sarah");
  const other = await join_as(chat.browser, chat.url, "ulla");
  const dialog = owner.getByRole("dialog");
  await say(owner, "/ban bob");
  await owner.getByTestId("note").getByText("Only administrators can do this.").waitFor();
  chat.people("user", "role", "sarah", "owner");
  // The menu has this item as soon as the web app knows the new rank.
  await administer(owner, "Close");
  await say(owner, "/ban bob advertising");
  await press(owner, "Ban bob", "Done");
  await say(owner, "/access closed tom");
  await dialog.getByText("These guests may stay: tom").waitFor();
  await dialog.getByText("1 guest will be signed out: ulla").waitFor();
  await press(owner, "Cancel");

  await say(owner, "/audit");
  await dialog.getByText("advertising").waitFor();
  await press(owner, "Team settings", "Access", "Make invite-only");
  await dialog.getByRole("checkbox", { name: "tom" }).check();
  await press(owner, "Continue");
  await dialog.getByText("These guests may stay: tom").waitFor();
  await press(owner, "Make invite-only");
  await dialog.getByText("To let a guest back in with their conversations, reset their password.").waitFor();
  await press(owner, "Done");
  await other.getByText("this chat is invite-only").waitFor();
  await other.reload();
  await other.getByText("this chat is invite-only").waitFor();
  await kept.send("still here");
  await shows(owner, ["still here"]);
  await press(owner, "People", "ulla", "Reset password", "Create reset link");
  assert.match(await credential(owner, "Link"), /#code=/);

  await press(owner, "Team settings", "Access", "Open to everybody", "Open the chat", "Done");
  // Closing the chat signed this guest out. Now that the chat is open again, a reload signs the guest in as the same
  // user.
  await other.reload();
  await is(other, "online");
  await other.getByRole("button", { name: "ulla: your account" }).waitFor();
  const vera = await visitor_of_open_chat();
  await name_field(vera).fill("vera");
  await vera.keyboard.press("Enter");
  await is(vera, "online");
});
