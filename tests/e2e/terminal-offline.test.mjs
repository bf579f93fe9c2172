// The terminal client without a server: what it still shows, and what it leaves on the disk.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { program, run_chat, until } from "./support/programs.mjs";
import { empty_team, PASSWORD } from "./support/team.mjs";
import { test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

/** Signs ann in. Her client shows the lobby, and has stored the runbook that is pinned in #ops. */
async function with_runbook(browser, on_end, { via_bridge = false } = {}) {
  on_end(() => tmux.close());
  const team = await empty_team(browser, on_end, { is_restartable: true });
  const tmux = terminals(team);
  const ann = await team.member("ann", "lobby", "ops");
  const bob = await team.member("bob", "ops");
  const runbook = await bob.send("Runbook\n1. check the lag\n2. stop the writers\n3. patronictl failover");
  await bob.ask({ type: "react", room: "ops", id: runbook.id, emoji: "📌", on: true });
  for (let n = 0; n < 60; n++) await bob.send(`line ${n}`);
  await bob.send("call me if it breaks", { room: "@ann" });

  const state = team.env().XDG_STATE_HOME;
  const files_with = (text) => {
    const paths = readdirSync(state, { recursive: true }).map((name) => join(state, name));
    return paths.filter((path) => {
      try {
        return statSync(path).isFile() && readFileSync(path, "utf8").includes(text);
      } catch {
        return false; // The client has just replaced the file.
      }
    });
  };
  // A room's file counts only once the index names it.
  const is_committed = (path) => /\/ann~room-\w+$/.test(path) && existsSync(join(dirname(path), "ann"));
  const stored = () => until("the runbook is on the disk", () => files_with("patronictl").find(is_committed));
  const gone = () => until("the runbook has left the disk", () => files_with("patronictl").length === 0, 60_000);
  const open = () => tmux.open([program("chat-tui"), via_bridge ? team.url : team.listen, "--name", "ann"]);
  const terminal = open();
  await terminal.shows("password");
  terminal.say(PASSWORD);
  return { team, ann, bob, runbook, terminal, open, stored, gone, file: await stored() };
}

async function quit(terminal) {
  terminal.press("C-q");
  await terminal.shows("[ended 0]");
}

test("a pinned runbook is readable after a restart in an outage, and leaves the disk once it is deleted", async ({ browser, on_end }) => {
  const { team, bob, runbook, terminal, open, gone, file } = await with_runbook(browser, on_end);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  await bob.ask({ type: "urgent", id: (await bob.send("@ann the disk is full")).id });
  await terminal.shows("URGENT");
  await team.stop_servers();
  await terminal.shows("offline copy from");
  terminal.press("M-y");
  await terminal.shows("will be sent");
  await quit(terminal);

  const restarted = open();
  await restarted.shows("@bob");
  restarted.say("/msg bob");
  await restarted.shows("call me if it breaks");
  restarted.say("/join ops");
  await restarted.shows("the disk is full");
  restarted.press("M-p");
  await restarted.shows("3. patronictl failover");
  await quit(restarted);

  await team.start_servers();
  const author = await team.writer("bob", "ops", { token: bob.token });
  await author.ask({ type: "delete", room: "ops", id: runbook.id });
  const connected = open();
  await gone();
  await connected.shows("line 0");
  await until("the acknowledgement has arrived", async () => (await author.ask({ type: "urgent_messages" })).messages[0].state === "acknowledged");
  await quit(connected);
});

test("a damaged or unwritable copy does not stop the client", async ({ browser, on_end }) => {
  const { terminal, open, stored, file } = await with_runbook(browser, on_end);
  await quit(terminal);
  writeFileSync(file, readFileSync(file).subarray(0, 100));
  const repairing = open();
  await stored();
  await quit(repairing);

  rmSync(dirname(file), { recursive: true });
  writeFileSync(dirname(file), "not a folder");
  const blocked = open();
  await blocked.shows("cannot save the offline copy");
  blocked.say("still here");
  await blocked.shows("still here ✓");
  await quit(blocked);
});

test("the copy goes with /offline off, a remote sign-out and chat logout", async ({ browser, on_end }) => {
  const { team, ann, terminal, open, stored, gone, file } = await with_runbook(browser, on_end, { via_bridge: true });
  terminal.say("/offline off");
  await gone();
  terminal.say("/offline on");
  await stored();
  await quit(terminal);

  await ann.ask({ type: "sign_out", others: true });
  const signed_out = open();
  await gone();
  await signed_out.shows("password");
  signed_out.say(PASSWORD);
  await stored();
  await quit(signed_out);

  run_chat(["logout"], team.env({ CHAT_NODE: team.url, CHAT_NAME: "ann" }));
  assert.deepEqual(readdirSync(dirname(file)), []);
});
