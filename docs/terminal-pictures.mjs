// Makes the README's pictures of the terminal client from the real programs, as SVG: node docs/terminal-pictures.mjs
// (after `cargo build --bins`, or with CHAT_PROGRAMS=target/release after a release build; needs tmux, and the packages of ./test).

import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { lived_in_team } from "../tests/e2e/support/lived-in-team.mjs";
import { program, root, start, until, workspace } from "../tests/e2e/support/programs.mjs";
import { svg } from "../tests/e2e/support/svg.mjs";
import { PASSWORD } from "../tests/e2e/support/team.mjs";
import { terminals } from "../tests/e2e/support/tmux.mjs";

const size = { columns: 124, rows: 34 };
const space = workspace();
const tmux = terminals(space);
const running = [];
const endings = [];

async function node(name, join = []) {
  const args = ["--name", name, "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  const joins = join.flatMap((peer) => ["--join", peer]);
  const started = await start("chat-node", [...args, "--data", `${space.folder}/${name}`, "--secret-file", space.secret, ...joins], space);
  running.push(started);
  return { ...started, ...started.ready.nodes[0] };
}

/** Connects a client over TCP, logs in as `name` and joins the rooms. */
async function person(name, listen, rooms) {
  const [host, port] = listen.split(":");
  const socket = connect(Number(port), host);
  const heard = [];
  let rest = "";
  socket.on("data", (chunk) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop();
    heard.push(...lines.map((line) => JSON.parse(line)));
  });
  let marks = 0;
  const ask = async (frame) => {
    const re = ++marks;
    socket.write(`${JSON.stringify({ ...frame, re })}\n`);
    return until(`${name}: ${frame.type}`, () => heard.find((answer) => answer.re === re));
  };
  await ask({ type: "user_join", name });
  for (const room of rooms) await ask({ type: "join", room });
  return {
    tell: (frame) => socket.write(`${JSON.stringify(frame)}\n`),
    close: () => socket.destroy(),
  };
}

function keep(name, terminal, title, { columns, rows } = size) {
  writeFileSync(join(root, "docs/images", `${name}.svg`), svg(terminal.coloured(), { columns, rows, title }));
}

async function chat_pictures() {
  const team = await lived_in_team(null, (end) => endings.push(end));
  const maya = tmux.open([program("chat-tui"), team.listen, "--name", "maya.lindqvist"], size);
  await maya.shows("password");
  maya.say(PASSWORD);
  await maya.shows("hiring");
  maya.say("/join incidents");
  await maya.shows("4 replies");
  // Lets the first hints disappear.
  await sleep(8_000);
  maya.type("On it. I'll write the report tomorrow");
  await maya.shows("report tomorrow");
  keep("terminal-chat", maya, "chat-tui: a team's rooms, a pinned runbook, a thread and a mention");

  maya.press("C-k");
  await maya.shows("go to");
  maya.type("in");
  await sleep(1_000);
  keep("terminal-switcher", maya, "the switcher: rooms, people and commands by a few letters");
}

async function monitor_picture() {
  const n1 = await node("n1");
  const n2 = await node("n2", [n1.peer]);
  const n3 = await node("n3", [n1.peer]);
  const bob = await person("bob", n2.listen, ["ops", "lobby", "random"]);
  const carol = await person("carol", n1.listen, ["ops", "lobby", "on-call"]);
  const dan = await person("dan", n2.listen, ["ops", "random"]);
  const wide = { columns: 132, rows: 32 };
  const monitor = tmux.open([program("chat"), "monitor", "--node", n1.listen], wide);
  await monitor.shows("events");
  // Sends messages at a rate that rises and falls, so that the graphs in the picture show a curve.
  const waves = async (seconds) => {
    for (let tenth = 0; tenth < seconds * 10; tenth++) {
      const count = Math.round(3 + 2.5 * Math.sin(tenth / 120));
      for (let i = 0; i < count; i++) bob.tell({ type: "send", room: i % 3 ? "ops" : "random", text: `wave ${tenth}` });
      await sleep(100);
    }
  };
  await waves(240);
  await n3.kill();
  await monitor.shows("1 DOWN");
  await waves(5);
  keep("terminal-monitor", monitor, "the monitoring pane: three nodes, of which one is down", wide);
  for (const one of [bob, carol, dan]) one.close();
}

try {
  await chat_pictures();
  await monitor_picture();
} finally {
  tmux.close();
  for (const end of endings) await end();
  await Promise.all(running.map((program) => program.kill()));
  space.close();
}
