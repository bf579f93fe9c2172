// Another server answers at the chat's address: the browser and the terminal keep their sign-in and their offline copy.

import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

import { assert_accessible } from "./support/axe.mjs";
import { room_is_open, say, worker_is_active } from "./support/browser.mjs";
import { article } from "./support/page-checks.mjs";
import { lasting_address, program, run_chat, until } from "./support/programs.mjs";
import { code_of } from "./support/second-factor.mjs";
import { empty_team, PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

const RUNBOOK = "promote db2";
const UNKNOWN_ACCOUNT = "server does not know your account";
const OTHER_CHAT = "server has another chat";

const stored = async (page) => JSON.stringify(await page.context().storageState({ indexedDB: true }));

/** Starts a chat with the runbook, and signs ann in, in a terminal. */
async function in_terminal(browser, on_end) {
  on_end(() => tmux.close());
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const tmux = terminals(team);
  const ann = await team.member("ann", "lobby");
  await ann.send(RUNBOOK);
  const open_terminal = (...options) => tmux.open([program("chat-tui"), team.url, "--name", "ann", ...options]);
  const terminal = open_terminal();
  await terminal.shows("password");
  terminal.say(PASSWORD);
  await terminal.shows(RUNBOOK);
  const state = team.env().XDG_STATE_HOME;
  const has_copy = () => readdirSync(state, { recursive: true, encoding: "utf8" }).some((path) => path.endsWith("offline/ann"));
  await until("the terminal has stored the runbook", has_copy);
  const replace_servers = (options) => team.stop_servers().then(() => team.start_servers(undefined, options));
  return { team, ann, terminal, open_terminal, has_copy, replace_servers };
}

/** Signs ann in, in a terminal and in the browser, and waits until both have stored the runbook. */
async function two_devices(browser, on_end, query = "") {
  const { team, has_copy, ...rest } = await in_terminal(browser, on_end);
  const page = await team.sign_in("ann", undefined, team.url + query);
  const copies = async () => [(await stored(page)).includes(RUNBOOK), has_copy()];
  const have_copies = (both) => expect.poll(copies).toEqual([both, both]);
  await Promise.all([have_copies(true), worker_is_active(page)]);
  const secret = `${team.env().HOME}/other-secret`;
  writeFileSync(secret, "new".repeat(16), { mode: 0o600 });
  return { ...rest, team, page, have_copies, secret };
}

async function quit(terminal) {
  terminal.press("C-q");
  await terminal.shows("[ended 0]");
}

test("empty and foreign servers cost no copy and no sign-in, and get no message", async ({ browser, on_end }) => {
  const { team, ann, page, open_terminal, have_copies, replace_servers, secret, ...rest } = await two_devices(browser, on_end);
  let { terminal } = rest;
  /** @type {[{ data: string, team?: string, secret?: string }, string][]} */
  const servers = [
    [{ data: "open" }, UNKNOWN_ACCOUNT],
    [{ data: "foreign", secret }, OTHER_CHAT],
    [{ data: "closed", team: "Acme" }, UNKNOWN_ACCOUNT],
  ];
  for (const [server, cause] of servers) {
    await replace_servers(server);
    await Promise.all([page.getByText(cause).waitFor(), terminal.shows(cause)]);
    const send = () => run_chat(["send", "--room", "lobby", "from cron"], team.env({ CHAT_NODE: team.url, CHAT_NAME: "ann" }));
    assert.throws(send, /sign-in was rejected/);
    await Promise.all([page.reload(), quit(terminal)]);
    terminal = open_terminal();
    await Promise.all([page.getByText(cause).waitFor(), terminal.shows(cause), article(page, RUNBOOK).waitFor(), terminal.shows(RUNBOOK)]);
    await say(page, `page at ${server.data}`);
    terminal.say(`terminal at ${server.data}`);
    await terminal.shows(`terminal at ${server.data}`);
  }
  await assert_accessible(page, "the banner of another server");
  await have_copies(true);

  await replace_servers();
  const reader = await team.writer("ann", "lobby", { token: ann.token });
  on_end(reader.close);
  await until("all six messages arrive", async () => (await reader.ask({ type: "history", room: "lobby" })).messages.length === 7);
  await Promise.all([room_is_open(page), terminal.shows("● ann")]);

  team.people("user", "ban", "ann", "--yes");
  await have_copies(false);
});

test("a monitor whose user has gone to the chat keeps their messages from an empty server", async ({ browser, on_end }) => {
  const { team, terminal, open_terminal, replace_servers } = await in_terminal(browser, on_end);
  await quit(terminal);
  team.people("user", "role", "ann", "owner");
  const monitor = open_terminal("--monitor");
  await monitor.shows("F2");
  monitor.press("F2");
  await monitor.shows("● ann");
  await replace_servers({ data: "open" });
  await monitor.shows(UNKNOWN_ACCOUNT);
  monitor.say("for our own chat");
  await replace_servers();
  const reader = await team.writer("bob", "lobby");
  on_end(reader.close);
  await expect.poll(reader.texts).toEqual([RUNBOOK, "for our own chat"]);
});

test("another account at a foreign server sees no copy, and sends no waiting message", async ({ browser, on_end }) => {
  const { team, page, terminal, have_copies, replace_servers, secret } = await two_devices(browser, on_end);
  await replace_servers({ data: "foreign", secret });
  await Promise.all([page.getByText(OTHER_CHAT).waitFor(), terminal.shows(OTHER_CHAT)]);
  await say(page, "for our own chat");
  terminal.say("for our own chat");

  await page.getByRole("button", { name: "Sign in here" }).click();
  await page.getByRole("button", { name: "Keep waiting" }).click();
  await article(page, RUNBOOK).waitFor();
  await page.getByRole("button", { name: "Sign in here" }).click();
  await page.getByRole("textbox", { name: "Your name" }).fill("zoe");
  await page.keyboard.press("Enter");
  await room_is_open(page);
  await say(page, "hello from zoe");

  terminal.say("/signin");
  await terminal.shows("Your name at this server");
  // F11 does nothing, but keeps this Enter from counting as the second half of a double press.
  terminal.press("F11", "Enter");
  await terminal.shows("hello from zoe");
  await have_copies(false);
  assert.ok(!terminal.screen().includes(RUNBOOK));
  await expect(page.getByText(RUNBOOK)).toHaveCount(0);
  const reader = await team.writer("bob", "lobby");
  on_end(reader.close);
  assert.deepEqual(await reader.texts(), ["hello from zoe"]);
});

test("deleting the copy under the banner keeps the sign-in, and a ban reaches a web app that polls", async ({ browser, on_end }) => {
  const { team, page, terminal, have_copies, replace_servers } = await two_devices(browser, on_end, "?transport=poll");
  await replace_servers({ data: "closed", team: "Acme" });
  await terminal.shows("/offline delete");
  terminal.say("/offline delete");
  await page.getByRole("button", { name: "Delete offline copy" }).click();
  await page.getByRole("button", { name: "Really delete" }).click();
  await have_copies(false);
  await expect(page.getByText(RUNBOOK)).toHaveCount(0);

  await replace_servers();
  await have_copies(true);
  await Promise.all([article(page, RUNBOOK).waitFor(), terminal.shows(RUNBOOK)]);
  await team.stop_servers();
  await team.start_servers(() => team.people("user", "ban", "ann", "--yes"));
  await have_copies(false);
});

test("a proxy's page, or a bridge that refuses the host, leaves the copy under a banner with the status", async ({ browser, on_end }) => {
  const { team, page, have_copies } = await two_devices(browser, on_end);
  await team.stop_servers();
  let status = 0;
  let body = "";
  const proxy = createServer((_, answer) => answer.writeHead(status, { "content-type": "text/html", connection: "close" }).end(body));
  const { hostname, port } = new URL(team.url);
  await new Promise((resolve) => proxy.listen(Number(port), hostname, () => resolve(undefined)));
  on_end(() => proxy.close());
  /** @type {[number, string][]} */
  const answers = [
    [403, JSON.stringify({ type: "error", code: "forbidden", message: "unknown host" })],
    [401, "Sign in"],
    [404, "Not found"],
    [200, '<div id="app">Back soon</div>'],
  ];
  for ([status, body] of answers) {
    await page.reload();
    await Promise.all([page.getByText(`status ${status}`).waitFor(), article(page, RUNBOOK).waitFor()]);
  }
  const [opened] = await Promise.all([page.context().waitForEvent("page"), page.getByRole("link", { name: "Open that website" }).click()]);
  await opened.getByText("Back soon").waitFor();
  await have_copies(true);
});

/** Returns the answer to a `user_join` with these fields. The frames of `before` precede it. */
async function sign_in(team, fields, before = []) {
  const body = JSON.stringify([...before, { type: "user_join", ...fields }]);
  const answer = await (await fetch(`${team.url}send`, { method: "POST", headers: { "content-type": "application/json" }, body })).json();
  return answer.frames?.at(-1) ?? answer;
}

test("a token that an empty node renews without knowing the second factor stays valid", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const ann = await team.member("ann");
  const { setup } = await ann.ask({ type: "second_factor", action: "begin" });
  await ann.ask({ type: "second_factor", action: "on", setup: setup.id, code: code_of(setup.key), password: PASSWORD });
  const { token } = await sign_in(team, { name: "ann", password: PASSWORD }, [{ type: "one_time_code", code: code_of(setup.key, 1) }]);
  await team.stop_servers();
  await team.start_servers(undefined, { data: "empty" });
  const renewed = await sign_in(team, { token });
  assert.equal(renewed.guest, true);
  await team.stop_servers();
  await team.start_servers();
  assert.equal((await sign_in(team, { token: renewed.token })).guest, false);
});

test("a restored node that misses its peer revokes only the tokens that are older than its ban", async ({ browser, on_end }) => {
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const folder = team.env().HOME;
  const { token: older } = await team.member("ann");
  team.people("user", "ban", "ann", "--yes");
  run_chat(["backup", `${folder}/backup`, "--data", `${folder}/n1`, "--secret-file", `${folder}/secret`], team.env());
  team.people("user", "unban", "ann", "--yes");
  const { token: younger } = await sign_in(team, { token: older });
  const { token: of_new_member } = await team.member("bob");
  await team.stop_servers();
  run_chat(["restore", `${folder}/backup`, "--data", `${folder}/restored`], team.env());
  await team.start_servers(undefined, { data: "restored", join: await lasting_address() });
  const refusal = async (token) => {
    const { code, retry_after_ms } = await sign_in(team, { token });
    return [code, retry_after_ms === undefined ? "revoked" : "may work later"];
  };
  await expect.poll(() => refusal(younger)).toEqual(["forbidden", "may work later"]);
  assert.deepEqual(await refusal(older), ["forbidden", "revoked"]);
  assert.equal((await sign_in(team, { token: of_new_member })).guest, true);
});
