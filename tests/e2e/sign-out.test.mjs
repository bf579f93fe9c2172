// Signing out leaves nothing of the account on the device, and a token goes only to a server that proves its chat.

import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";

import { say } from "./support/browser.mjs";
import { program, run_chat } from "./support/programs.mjs";
import { empty_team, PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

/** Signs ann in, in a terminal, and waits until it has stored a message. */
async function with_terminal(browser, on_end) {
  on_end(() => tmux.close());
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const tmux = terminals(team);
  await (await team.member("ann", "lobby")).send("promote db2");
  const has_stored = (text) => spawnSync("grep", ["-rq", text, team.env().XDG_STATE_HOME]).status === 0;
  const open = async (name) => {
    const terminal = tmux.open([program("chat-tui"), team.url, "--name", name]);
    await terminal.shows("password");
    terminal.say(PASSWORD);
    await terminal.shows("promote db2");
    return terminal;
  };
  const terminal = await open("ann");
  await expect.poll(() => has_stored("promote db2")).toBe(true);
  return { team, tmux, terminal, open, has_stored, env: team.env({ CHAT_NODE: team.url, CHAT_NAME: "ann" }) };
}

/** A token is JSON in base64. */
const TOKEN = "eyJ";

test("without a server, /logout deletes the token and all texts, in the terminal and in the browser", async ({ browser, on_end }) => {
  const { team, terminal, has_stored } = await with_terminal(browser, on_end);
  const page = await team.sign_in("ann");
  const in_browser = async () => JSON.stringify(await page.context().storageState({ indexedDB: true }));
  await expect.poll(in_browser).toContain("promote db2");
  expect(has_stored(TOKEN)).toBe(true);
  await team.stop_servers();

  for (const line of ["a complaint", "/logout"]) terminal.say(line);
  await terminal.shows("1 unsent message");
  // The client ignores Enter until the user has had a moment to read the question.
  const confirm = () => {
    if (terminal.screen().includes("1 unsent message")) terminal.press("Enter");
    return terminal.screen();
  };
  await expect.poll(confirm).toContain("No server has revoked");
  expect([TOKEN, "promote db2", "a complaint"].filter(has_stored)).toEqual([]);

  for (const line of ["a complaint", "/logout"]) await say(page, line);
  await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
  await page.getByText("no server has revoked").waitFor();
  await expect.poll(in_browser).not.toMatch(/eyJ|promote db2|a complaint/);
});

test("chat logout in a script ends the running client of a guest or a member, and keeps unsent messages and other accounts' files", async ({ browser, on_end }) => {
  const { team, tmux, terminal, open, has_stored, env } = await with_terminal(browser, on_end);
  const guest = tmux.open([program("chat-tui"), team.url, "--name", "gus"]);
  await guest.shows("promote db2");
  guest.press("guests-draft");
  await expect.poll(() => has_stored("guests-draft")).toBe(true);
  run_chat(["logout", "--yes"], team.env({ CHAT_NODE: team.url, CHAT_NAME: "gus" }));
  await guest.shows("has signed you out");
  expect(has_stored("guests-draft")).toBe(false);

  await team.member("bob", "lobby");
  const bob = await open("bob");
  bob.press("bobs-draft");
  await team.stop_servers();
  terminal.say("from the outage");
  terminal.press("anns-draft");
  await expect.poll(() => ["anns-draft", "bobs-draft"].every(has_stored)).toBe(true);

  expect(() => run_chat(["logout"], env)).toThrow("still valid");
  await terminal.shows("has signed you out");
  expect(["anns-draft", "bobs-draft"].filter(has_stored)).toEqual(["bobs-draft"]);
  await team.start_servers();
  await open("ann");
  await bob.shows("from the outage");
});

test("a script waits for its chat, and sends nothing to a server that no longer proves the address", async ({ browser, on_end }) => {
  const { team, terminal, env } = await with_terminal(browser, on_end);
  terminal.press("C-q");
  await terminal.shows("[ended 0]");
  await team.stop_servers();
  // Another chat's bridge answers, and gives no proof for an address that is not its own.
  const other = await empty_team(browser, on_end);
  const sockets = [];
  const impostor = createServer((socket) => {
    const bridge = connect(Number(new URL(other.url).port), "127.0.0.1");
    sockets.push(...[socket, bridge].map((end) => end.on("error", () => end.destroy())));
    socket.pipe(bridge).pipe(socket);
  });
  const close = () => [impostor.close(), ...sockets.map((socket) => socket.destroy())];
  on_end(close);
  await once(impostor.listen(Number(new URL(team.url).port), new URL(team.url).hostname), "listening");

  const chat = (...words) => promisify(execFile)(program("chat"), words, { env });
  const sending = chat("send", "lobby", "backup failed");
  expect(String(await once(sending.child.stderr, "data"))).toContain("no longer proves");
  close();
  await team.start_servers();
  await sending;
  expect((await chat("tail", "lobby")).stdout).toMatch(/ann.*backup failed/);
  await chat("login", team.url, "--reset-trust");
});

test("commands use the account of the terminal client's --name only with --chat", async ({ browser, on_end }) => {
  const { team, tmux } = await with_terminal(browser, on_end);
  await tmux.open([program("chat-tui"), team.url, "--name", "ann", "--save-as", "work"]).shows("promote db2");
  const env = team.env({ CHAT_NODE: team.url });
  await expect.poll(() => run_chat(["whoami"], env)).toContain("ann with --chat");
  expect(() => run_chat(["page", "list"], env)).toThrow("add --chat work to be ann");
  expect(run_chat(["search", "promote", "--chat", "work", "--node", team.url], env)).toContain("promote db2");
});
