// Tests single sign-on in Chromium, with a real provider.

import assert from "node:assert/strict";

import { join_as, room_is_open, say_and_wait } from "./support/browser.mjs";
import { account, article, complaints, is } from "./support/page-checks.mjs";
import { code_of, type_code } from "./support/second-factor.mjs";
import { days_later, PASSWORD, real_provider, team_chat, visitor } from "./support/sign-on.mjs";
import { expect, test } from "./support/test.mjs";

const staff = (name) => ({ preferred_username: name, groups: ["staff"] });
const button = (page, name) => page.getByRole("button", { name, exact: true });
const sign_on_link = (page) => page.getByRole("link", { name: "Sign in with Acme ID" });
const is_user = (page, name) => button(page, `${name}: your account`).waitFor();

async function chat_with_provider(on_end, people, { args = [], ...options } = {}) {
  const chat = await team_chat(on_end, options);
  const provider = await real_provider(on_end, chat.url, people);
  const bridge = await chat.start_bridge([...chat.options(provider), ...args]);
  return { chat, provider, bridge };
}

async function open(browser, url) {
  const page = await (await browser.newContext({ viewport: { width: 1200, height: 800 } })).newPage();
  await page.goto(url);
  return page;
}

async function at_provider(page, who) {
  await page.getByRole("textbox", { name: "Who" }).fill(who);
  await button(page, "Continue").click();
}

async function sign_on(page, who) {
  await sign_on_link(page).click();
  await at_provider(page, who);
}

test("alice of the staff follows a link to a message, signs on below a path and writes; bob is refused; without the provider, olga uses her password", async ({ browser, on_end }) => {
  const people = { 1: staff("alice"), 2: { preferred_username: "<b>bob</b>", groups: ["sales"] } };
  const { chat, provider, bridge } = await chat_with_provider(on_end, people, { path: "/chat/" });
  const olga = await chat.client({ name: "olga", password: PASSWORD });
  await olga.expect({ type: "join", room: "ops" });
  const { id } = await olga.send("the plan for Monday", "ops");

  const alice = await open(browser, `${chat.url}#message=${id}`);
  const seen = complaints(alice);
  await sign_on(alice, "1");
  await alice.getByText("This is your first time here").waitFor();
  await expect(alice.getByLabel("Your name")).toHaveValue("alice");
  await button(alice, "Join").click();
  await article(alice, "the plan for Monday").waitFor();
  await say_and_wait(alice, "I have read it");
  await expect.poll(async () => (await alice.context().cookies(chat.url)).map(({ name }) => name)).toEqual([]);
  assert.deepEqual(seen, []);

  const other = await open(browser, chat.url);
  await sign_on(other, "2");
  await other.getByRole("alert").getByText("Your account <b>bob</b> is not allowed").waitFor();
  assert.doesNotMatch(chat.command("signon", "list"), /bob/);

  provider.stop();
  await bridge.stop();
  await chat.start_bridge(chat.options(provider));
  await sign_on_link(other).click();
  await other.getByRole("alert").getByText("the provider at localhost cannot be reached").waitFor();
  await other.getByLabel("Your name").fill("olga");
  await other.getByLabel("Password", { exact: true }).fill(PASSWORD);
  await button(other, "Sign in").click();
  await is_user(other, "olga");
});

test("a new member takes the proposal for her full name, and lands in the owner's rooms, also on her next device", async ({ browser, on_end }) => {
  const { chat } = await chat_with_provider(on_end, { 1: staff("nh1042") });
  chat.command("team", "set", "--rooms", "general,ops");
  const page = await open(browser, chat.url);
  await sign_on(page, "1");
  await page.getByText("This is your first time here").waitFor();
  await page.getByLabel("Your name").fill("Noor Haddad");
  await button(page, "Use noor.haddad").click();
  await button(page, "Join").click();
  await page.getByRole("heading", { name: "general", level: 1 }).waitFor();
  await page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name: "ops", exact: true }).waitFor();
  await say_and_wait(page, "hello");
  await article(page, "hello").getByText("Noor Haddad").waitFor();

  const phone = await open(browser, chat.url);
  await sign_on(phone, "1");
  await phone.getByRole("heading", { name: "general", level: 1 }).waitFor();
  await article(phone, "hello").waitFor();
});

test("a member opens #terminal, links her account by its password and her second factor, and gets a code for the terminal", async ({ browser, on_end }) => {
  const { chat } = await chat_with_provider(on_end, { 1: staff("alice") }, { members: ["alice"] });
  const alice = await chat.client({ name: "alice", password: PASSWORD });
  const { setup } = await alice.expect({ type: "second_factor", action: "begin" });
  await alice.expect({ type: "second_factor", action: "on", setup: setup.id, code: code_of(setup.key), password: PASSWORD });
  const page = await open(browser, `${chat.url}#terminal`);
  await at_provider(page, "1");
  await page.getByText("Somebody here has this name").waitFor();
  await button(page, "I have an account already").click();
  await page.getByLabel("Password", { exact: true }).fill("not her password");
  await button(page, "Sign in").click();
  await page.getByRole("alert").getByText("wrong name or password").waitFor();
  await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
  await button(page, "Sign in").click();
  // The form asks for the password only once.
  await type_code(page, code_of(setup.key, 5));
  await page.getByRole("alert").getByText("That code is wrong").waitFor();
  await type_code(page, code_of(setup.key, 1));
  const command = await page.getByRole("dialog", { name: "Sign in another device" }).getByText(/^\/code /).innerText();
  const terminal = await chat.client({ ticket: command.split(" ")[1] });
  await terminal.send("from the terminal");
  await article(page, "from the terminal").waitFor();
  await page.keyboard.press("Escape");
  await is_user(page, "alice");
});

test("a guest keeps his name, and another person's sign-on in his browser asks first", async ({ browser, on_end }) => {
  const { chat } = await chat_with_provider(on_end, { 1: staff("gustav"), 2: staff("dora") }, { is_open: true });
  await visitor(chat.url).sign_on("2", { name: "dora" });
  const page = await join_as(browser, chat.url, "gus");
  await account(page, "Set a password");
  await sign_on(page, "1");
  await button(page, "I am gus").click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await room_is_open(page);
  await say_and_wait(page, "still me");
  assert.match(chat.command("signon", "list"), /^gus /m);

  await page.context().clearCookies();
  await page.goto(`${chat.url}signon/start`);
  await at_provider(page, "2");
  await page.getByText("You are gus in this browser").waitFor();
  await button(page, "Sign in as dora").click();
  await is_user(page, "dora");
});

test("carol is reminded, runs out when alice signs on, and comes back with her devices and rooms", async ({ browser, on_end }) => {
  const people = { 1: staff("alice"), 3: staff("carol") };
  const { chat } = await chat_with_provider(on_end, people, { args: ["--signon-days", "5"] });
  const { token } = await visitor(chat.url).sign_on("3", { name: "carol" });
  await (await chat.client({ token })).expect({ type: "create", room: "&leads" });

  const page = await open(browser, chat.url);
  await sign_on(page, "3");
  await room_is_open(page);
  await chat.node.stop();
  await chat.start_node({ env: days_later(6) });
  await page.reload();
  const bar = page.getByRole("region", { name: "Single sign-on" });
  await bar.getByText("To stay in this chat, sign in again").waitFor();
  await visitor(chat.url).sign_on("1", { name: "alice" });
  await bar.getByText("Your sign-on has expired").waitFor();
  assert.match((await chat.session(token)).message, /^your sign-on has run out/);

  await sign_on_link(page).click();
  await page.waitForURL(/#lobby$/);
  await is(page, "online");
  await say_and_wait(page, "back again");
  await expect(bar).toHaveCount(0);
  await page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name: /leads/ }).waitFor();
  await (await chat.client({ token })).expect({ type: "join", room: "&leads" });

  chat.command("user", "ban", "carol", "--yes");
  assert.match((await visitor(chat.url).sign_on("3")).message, /has banned you from this chat/);
});
