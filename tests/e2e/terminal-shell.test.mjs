// The terminal client and the user's shell: the commands that an empty lobby offers, and suspending.

import assert from "node:assert/strict";
import { execSync } from "node:child_process";

import { COMMAND_TIMEOUT, program, start, until, workspace } from "./support/programs.mjs";
import { test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

/** Starts a trial, and the client as a job of an interactive shell. */
async function in_shell(on_end, variables = "") {
  const space = workspace();
  const tmux = terminals(space);
  const chat = await start("chat", ["up", "--ports", "0", "--web", "127.0.0.1:0"], space);
  on_end(async () => {
    tmux.close();
    await chat.kill();
    space.close();
  });
  const terminal = tmux.open(["bash", "--norc", "-i"], { columns: 160, rows: 30 });
  terminal.say(`${variables} ${program("chat-tui")} ${chat.ready.nodes[0].listen} --name ann`);
  await terminal.shows("Welcome.");
  return { space, tmux, terminal };
}

/** Waits for the client to end, because it writes into the folder that the test removes. */
async function quit(terminal) {
  terminal.press("C-q");
  await until("the client has ended", () => /\[ended 0\]|bash-[\d.]+[#$]$/.test(terminal.screen().trimEnd()));
}

test("the commands in the empty lobby work", async ({ on_end }) => {
  const { space, tmux, terminal } = await in_shell(on_end);
  const rows = (await terminal.settled()).split("\n");
  const below = (title) => rows[rows.findIndex((row) => row.includes(title)) + 1].split("│")[1].trim();
  for (const [title, text] of Object.entries({ "From another terminal": "● sam", "Watch the servers": "nodes:" })) {
    const other = tmux.open(["sh", "-c", below(title)]);
    await other.shows(text);
    await quit(other);
  }
  await tmux.open(["sh", "-c", below("Without a client")]).shows("name");
  execSync(below("From a script"), { ...COMMAND_TIMEOUT, env: space.env({ USER: "ann" }) });
  await terminal.shows("│ hello");
  assert.ok(!(await terminal.settled()).includes("Welcome."));
  await quit(terminal);
});

test("the key and SIGTSTP give the terminal back to the shell, and fg returns to the draft", async ({ on_end }) => {
  const { terminal } = await in_shell(on_end);
  const resume = async (typed) => {
    await terminal.shows("Stopped");
    assert.ok(!terminal.screen().includes("Welcome."));
    terminal.say("echo pid=$(jobs -p)");
    const [, pid] = await until("the shell answers", () => /pid=(\d+)/.exec(terminal.screen()));
    terminal.say("fg");
    await terminal.shows("Welcome.");
    terminal.type(typed);
    await terminal.shows(typed);
    return Number(pid);
  };
  terminal.press("M-q");
  process.kill(await resume("first,"), "SIGTSTP");
  await resume("second");
  await terminal.shows("> first,second");
  await quit(terminal);
});

// The client's threads continue in a different order each time.
test("the first key after the client continues is shown without a second one", async ({ on_end }) => {
  const { terminal } = await in_shell(on_end);
  let draft = "";
  for (const key of "0123456789".repeat(4)) {
    terminal.press("M-q");
    await terminal.shows("Stopped");
    terminal.say("clear; fg");
    await terminal.shows("Welcome.");
    terminal.type(key);
    draft += key;
    await terminal.shows(`> ${draft}`);
  }
  await quit(terminal);
});

test("a client that was suspended together with its editor ends in the background", async ({ on_end }) => {
  const { terminal } = await in_shell(on_end, "VISUAL='tail -v -f'");
  terminal.press("F4");
  await terminal.shows("message.md");
  terminal.press("C-z");
  await terminal.shows("Stopped");
  terminal.say('pid=$(jobs -p); kill $pid; bg; wait $pid; echo "exit code $?"');
  await terminal.shows("exit code 0");
});
