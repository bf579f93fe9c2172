// Tests the main scenario with the real programs: a terminal, a browser and telnet share one room on two nodes. The
// test kills one of the nodes.

import assert from "node:assert/strict";

import { join_as, message_rows, messages, say } from "./support/browser.mjs";
import { count, lasting_address, program, start, until, workspace } from "./support/programs.mjs";
import { expect, QUICK, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

let space, tmux;
const running = [];

test.beforeAll(async () => {
  space = workspace();
  tmux = terminals(space);
});

test.afterAll(async () => {
  tmux?.close();
  await Promise.all(running.map((program) => program.kill()));
  space?.close();
});

async function node(name, { listen = "127.0.0.1:0", peer = "127.0.0.1:0", join = [] } = {}) {
  const joins = join.flatMap((address) => ["--join", address]);
  const args = ["--name", name, "--listen", listen, "--peer", peer, "--data", `${space.folder}/${name}`];
  const started = await start("chat-node", [...args, "--secret-file", space.secret, ...joins], space);
  running.push(started);
  return { ...started, ...started.ready.nodes[0] };
}

test("a terminal, a browser and a telnet talk through different nodes, and a killed node loses nothing", QUICK, async ({ browser }) => {
  const n1 = await node("n1", { listen: await lasting_address(), peer: await lasting_address() });
  const n2 = await node("n2", { join: [n1.peer] });
  const web = await start(
    "chat-web",
    ["--listen", "127.0.0.1:0", "--node", n2.listen, "--node", n1.listen, "--secret-file", space.secret],
    space,
  );
  running.push(web);

  const [host, port] = n1.listen.split(":");
  const telnet = tmux.open(["telnet", host, port], { rows: 60 });
  await telnet.shows("Connected to");
  telnet.say("tess");
  const tui = tmux.open(
    [program("chat-tui"), "--node", n1.listen, "--node", n2.listen, "--name", "tom", "--room", "lobby"],
    { columns: 110, rows: 40 },
  );
  await tui.shows("n1");
  const page = await join_as(browser, `http://${web.ready.web}/`, "bea");

  const everybody_shows = async (text) => {
    await telnet.shows(text);
    await tui.shows(text);
    await expect(message_rows(page).filter({ hasText: text })).toHaveCount(1);
  };
  telnet.say("one from the telnet");
  await everybody_shows("one from the telnet");
  tui.say("two from the terminal 🎉 日本語");
  await everybody_shows("two from the terminal 🎉 日本語");
  await say(page, "three from the browser");
  await everybody_shows("three from the browser");

  // Kills the node that the terminal client and telnet are connected to, in the middle of the conversation.
  await n1.kill();
  tui.say("four, said into the outage");
  await say(page, "five, from the browser meanwhile");
  await expect(message_rows(page).filter({ hasText: "four, said" })).toHaveCount(1);
  await tui.shows("five, from the browser meanwhile");
  tui.say("/whoami");
  await tui.shows("connection to n2");

  // The node restarts on the same ports and folder, and fetches the messages that it missed.
  await node("n1", { listen: n1.listen, peer: n1.peer, join: [n2.peer] });
  const again = tmux.open(["telnet", host, port], { rows: 60 });
  await again.shows("Connected to");
  again.say("tim");
  await until("n1 has caught up", async () => {
    again.say("/history");
    await again.shows("five, from the browser meanwhile", 1000);
    return true;
  });
  again.say("six, after the return");
  await expect(message_rows(page).filter({ hasText: "six, after" })).toHaveCount(1);
  await tui.shows("six, after the return");

  const said = ["one from", "two from", "three from", "four, said", "five, from", "six, after"];
  const shown = await messages(page);
  const order = shown.map((m) => said.findIndex((s) => m.text.includes(s)));
  // Messages four and five were sent at the same time, so either may come first, but the order must be the same
  // everywhere.
  const expected = order.indexOf(3) < order.indexOf(4) ? [0, 1, 2, 3, 4, 5] : [0, 1, 2, 4, 3, 5];
  assert.deepEqual(order, expected);
  const rows = tui.screen();
  const in_terminal = said.map((_, at) => at).sort((a, b) => rows.indexOf(said[a]) - rows.indexOf(said[b]));
  assert.deepEqual(in_terminal, expected, rows);
  assert.equal(new Set(shown.map((m) => m.id)).size, shown.length);
  for (const text of said) assert.equal(count(tui.screen(), text), 1, `${text}\n${tui.screen()}`);
});
