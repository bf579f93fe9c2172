// Tests accounts on the page: passwords, sign-in codes, invitations and devices, and how an owner moderates other
// users.

import assert from "node:assert/strict";

import { administer, credential, press, settings, table_row } from "./support/administration.mjs";
import { join_as, join_in, say } from "./support/browser.mjs";
import { account, article, complaints, is, shows, sign_out } from "./support/page-checks.mjs";
import { proxy } from "./support/proxy.mjs";
import { composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

const PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true };

let chat;
test.beforeAll(async ({ browser }) => {
  chat = await stage(browser);
});
test.afterAll(() => chat?.close());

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

/** Waits until the bridge knows that the chat is open again, which it learns within two seconds. */
async function visitors_need_only_a_name() {
  await expect(async () => {
    const page = await (await chat.browser.newContext()).newPage();
    const greeting = page.waitForEvent("websocket").then((socket) => socket.waitForEvent("framereceived"));
    const [{ payload }] = await Promise.all([greeting, page.goto(chat.url)]);
    await page.context().close();
    assert.notEqual(JSON.parse(payload).access, "closed");
  }, "the bridge greets visitors of an open chat").toPass();
}

async function choose_password(page, password) {
  await account(page, "Set a password");
  await page.getByLabel("New password").fill(password);
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("is yours").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

test("a guest chooses a password, and is the same user in another browser", async () => {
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
  await phone.getByRole("dialog").getByText("is yours").waitFor();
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
  bob.close();
});

test("signing out costs a guest the name, and a member nothing", async () => {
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
  // The server must end the member's token too.
  const ending = page.waitForResponse((response) => response.request().postData()?.includes('"sign_out"') ?? false);
  await account(page, "Sign out");
  assert.equal((await ending).status(), 200);
  await password_field(page).waitFor();
  await page.reload();
  await expect(name_field(page)).toHaveValue("carol");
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

test("on a connection that others can read, the page has no field for a password and says why", async () => {
  await choose_password(await join_as(chat.browser, chat.url, "fred"), "tea at four");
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

  // A code is valid only once, so the page refuses it when somebody else types it.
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
  const laptop = await join_as(chat.browser, chat.url, "hans");
  const ida = await join_as(chat.browser, chat.url, "ida");
  const second_tab = await ida.context().newPage();
  await second_tab.goto(chat.url);
  await is(second_tab, "online");
  await composer(ida).fill("a secret of ida's");
  const link = await device_link(laptop);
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
  await ida.goto(await device_link(laptop));
  await dialog.getByText("You are hans in this browser already.").waitFor();
});

test("a guest who is somebody else on another device takes the conversations along, and can go back", async () => {
  const laptop = await join_as(chat.browser, chat.url, "xenia");
  const phone = await join_as(chat.browser, chat.url, "xenia-2");
  const second_tab = await phone.context().newPage();
  // This tab polls at first, as on a slow line. That session must not keep the guest signed in.
  let sockets = 0;
  await second_tab.routeWebSocket(/\/ws\b/, (socket) => (sockets++ === 0 ? socket.close() : socket.connectToServer()));
  await second_tab.goto(chat.url);
  await is(second_tab, "online");
  const bob = await chat.writer("bert", "lobby");
  await bob.ask({ type: "send", room: "@xenia-2", text: "the key is under the mat" });
  const conversation = (page) => page.getByRole("link", { name: "bert" });
  await conversation(phone).waitFor();

  // A link may come from a stranger. So the page does not assume that xenia and xenia-2 are the same person, and the
  // user has to confirm it with the checkbox "Both are me".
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
  bob.close();
});

/** Opens the page as a new user who is an owner. */
async function join_as_owner(name) {
  const page = await join_as(chat.browser, chat.url, name);
  await choose_password(page, "tea at four");
  chat.people("owner", name);
  await page.reload();
  await is(page, "online");
  return page;
}

test("an invitation asks for a name and a password, and a new password needs no old one", async () => {
  const owner = await join_as_owner("olga");
  await administer(owner, "Invitations", "Invite a member", "Continue", "Create invitation");
  const link = await credential(owner, "Link");
  await owner.getByRole("button", { name: "Copy" }).click();
  await owner.getByRole("dialog").getByText("Copied.").waitFor();
  const guest = await at_link(link, PHONE);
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

  const { ticket } = chat.people("reset", "dora");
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
  const member = await join_as(chat.browser, chat.url, "mona");
  await choose_password(member, "tea at four");
  chat.people("close");
  try {
    await guest.getByText("this chat is invite-only").waitFor();
    await password_field(guest).waitFor();
    await is(member, "online");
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

    const { ticket } = chat.people("invite");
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
  } finally {
    chat.people("open");
    await visitors_need_only_a_name();
  }
});

test("a person who was removed is told so, and stays out", async () => {
  const page = await join_as(chat.browser, chat.url, "rolf");
  await say(page, "something unkind");
  await shows(page, ["something unkind"]);
  chat.people("remove", "rolf");
  const reason = page.getByText("an administrator has banned you from this chat");
  await reason.waitFor();
  await page.reload();
  await reason.waitFor();
  await page.getByText("ask an administrator to let you in again").waitFor();
  await expect(page.getByRole("button", { name: "Try now" })).toHaveCount(0);
  await expect(composer(page)).not.toBeEditable();
});

test("a member takes another name, and signs in with it", async () => {
  const page = await join_as(chat.browser, chat.url, "nina");
  const other = await join_as(chat.browser, chat.url, "noah");
  await choose_password(page, "tea at four");
  await settings(page, "Account", "Change your name");
  const field = page.getByRole("textbox", { name: "New name" });
  await expect(field).toBeFocused();
  await field.fill("noah");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("the name noah is taken").waitFor();
  await expect(field).toBeFocused();
  await field.fill("ninette");
  await page.keyboard.press("Enter");
  await page.getByText("You are ninette now.").waitFor();
  await press(page, "Close");
  await other.getByRole("list", { name: "People" }).getByText("ninette").waitFor();
  await composer(page).fill("/nick ninon");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "ninon: your account" }).waitFor();
  await account(page, "Sign out");
  await page.reload();
  await expect(name_field(page)).toHaveValue("ninon");
  await password_field(page).fill("tea at four");
  await page.keyboard.press("Enter");
  await is(page, "online");
});

test("a member sees where they are signed in, and signs out a lost phone", async () => {
  const laptop = await join_as(chat.browser, chat.url, "wanda");
  await choose_password(laptop, "tea at four");
  const phone = await at_members_name("wanda", PHONE);
  await password_field(phone).fill("tea at four");
  await phone.keyboard.press("Enter");
  await is(phone, "online");
  await composer(phone).fill("half a thought");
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
  await password_field(phone).fill("tea at four");
  await phone.keyboard.press("Enter");
  await is(phone, "online");
  await expect(composer(phone)).toHaveValue("half a thought");
});

test("an invitation that was ended lets nobody in", async () => {
  const owner = await join_as_owner("ines");
  await administer(owner, "Invitations", "Invite a member", "Continue", "Create invitation");
  const link = await credential(owner, "Link");
  await press(owner, "Done");
  const invitation = table_row(owner, "ines");
  await invitation.click();
  await press(owner, "Revoke", "Revoke invitation", "Done");
  await invitation.waitFor({ state: "detached" });
  const guest = await at_link(link);
  await guest.getByRole("alert").getByText("code").waitFor();
});

test("a member lets a script write to a room, until its token is ended", async () => {
  const maker = await join_as(chat.browser, chat.url, "sandra");
  await choose_password(maker, "tea at four");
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

test("the menu on a person names them by their id, because somebody else may take the name meanwhile", async () => {
  const owner = await join_as_owner("petra");
  await join_as(chat.browser, chat.url, "ralf");
  await owner.evaluate(() => {
    const { send } = WebSocket.prototype;
    window.sent = [];
    WebSocket.prototype.send = function (text) {
      window.sent.push(text);
      send.call(this, text);
    };
  });
  await administer(owner, "ralf", "Ban (deactivate)", "Continue", "Ban ralf", "Done");
  const sent = await owner.evaluate(() => window.sent);
  assert.match(sent.find((text) => text.includes('"ban"')), /"user":"=\w+"/);
});

test("an owner removes somebody, lets them in again, and appoints an administrator", async () => {
  const owner = await join_as_owner("paula");
  const seen = complaints(owner);
  const guest = await join_as(chat.browser, chat.url, "rudi");
  const member = await join_as(chat.browser, chat.url, "quentin");
  await choose_password(member, "tea at four");
  const dialog = owner.getByRole("dialog");

  await administer(owner);
  await table_row(owner, "quentin").waitFor();
  await dialog.getByLabel("Search People").fill("rud");
  await table_row(owner, "quentin").waitFor({ state: "detached" });
  await press(owner, "rudi", "Ban (deactivate)");
  await dialog.getByRole("textbox", { name: "Reason" }).fill("<b>advertising</b>");
  await press(owner, "Continue", "Ban rudi");
  await dialog.getByText("The chat is open, so they can come back").waitFor();
  await guest.getByText("an administrator has banned you from this chat").waitFor();
  await press(owner, "Done", "rudi", "Unban", "Unban rudi", "Done");
  await guest.reload();
  await is(guest, "online");

  await dialog.getByLabel("Search People").fill("quentin");
  await press(owner, "quentin", "Make administrator", "Make quentin an administrator", "Done", "Close");
  await member.reload();
  await is(member, "online");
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
});

test("an owner closes the chat on the page, keeps one guest, and opens it again", async () => {
  const owner = await join_as_owner("sarah");
  const kept = await join_as(chat.browser, chat.url, "tom");
  const other = await join_as(chat.browser, chat.url, "ulla");
  const dialog = owner.getByRole("dialog");
  await administer(owner, "Team settings", "Access", "Make invite-only");
  try {
    await dialog.getByRole("checkbox", { name: "tom" }).check();
    await press(owner, "Continue");
    await dialog.getByText("These guests may stay: tom").waitFor();
    await press(owner, "Make invite-only", "Done");
    await other.getByText("this chat is invite-only").waitFor();
    await other.reload();
    await other.getByText("this chat is invite-only").waitFor();
    await say(kept, "still here");
    await shows(owner, ["still here"]);
    await press(owner, "Access", "Open to everybody", "Open the chat", "Done");
    // Closing the chat signed this guest out. Now that the chat is open again, a reload signs the guest in as the same
    // user.
    await other.reload();
    await is(other, "online");
    await other.getByRole("button", { name: "ulla: your account" }).waitFor();
    await visitors_need_only_a_name();
    await join_as(chat.browser, chat.url, "vera");
  } finally {
    chat.people("open");
    await visitors_need_only_a_name();
  }
});
