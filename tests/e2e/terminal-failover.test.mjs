// Tests two terminals and a browser in one room. First the node that serves the terminals is killed. Then Ann resizes
// her terminal while she reads older messages. Ben pastes a long text, and later quits before any node has accepted his
// last message.

import assert from "node:assert/strict";

import { join_as, message_rows, say } from "./support/browser.mjs";
import { count, lasting_address, program, run_chat, start, until, workspace } from "./support/programs.mjs";
import { tcp_client } from "./support/tcp-client.mjs";
import { expect, test } from "./support/test.mjs";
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
  const args = ["--name", name, "--listen", listen, "--peer", peer, "--data", `${space.folder}/${name}`, "--rate", "0"];
  const started = await start("chat-node", [...args, "--secret-file", space.secret, ...joins], space);
  running.push(started);
  return { ...started, ...started.ready.nodes[0] };
}

/** Returns the texts of the messages in the lobby, as the node at this address has stored them. */
const stored = (at) =>
  run_chat(["tail", "--node", at, "--name", "script", "--room", "lobby", "--json", "-n", "500"], space.env())
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line).text);

test("a killed node, a resize and a quit lose and repeat no message", async ({ browser }) => {
  const n1 = await node("n1");
  const n2 = await node("n2", { listen: await lasting_address(), peer: await lasting_address(), join: [n1.peer] });
  const web = await start("chat-web", ["--listen", "127.0.0.1:0", "--node", n2.listen, "--secret-file", space.secret], space);
  running.push(web);
  const client = (name) => [program("chat-tui"), "--node", n1.listen, "--node", n2.listen, "--name", name, "--room", "lobby"];
  const size = { columns: 90, rows: 24 };
  const ann = tmux.open(client("ann"), size);
  const ben = tmux.open(client("ben"), size);
  await ann.shows("connected to n1");
  await ben.shows("connected to n1");
  const page = await join_as(browser, `http://${web.ready.web}/`, "bea");
  const page_shows = (text) => expect(message_rows(page).filter({ hasText: text })).toHaveCount(1);

  ann.say("one, from a terminal");
  await ben.shows("one, from a terminal");
  await page_shows("one, from a terminal");
  await say(page, "two, from the browser");
  await ann.shows("two, from the browser");
  await ben.shows("two, from the browser");

  // After their node is killed, both terminals switch to the other node and deliver the messages written meanwhile.
  // Only Ann is sure to see the notice about the switch, because Ben's Enter dismisses it if he has switched already.
  await n1.kill();
  ben.type("three, into the outage");
  ben.press("Enter");
  await ann.shows("moved from n1 to n2");
  for (const one of [ann, ben]) await one.shows("three, into the outage");
  await page_shows("three, into the outage");

  // Ann reads the history: neither new messages nor a new window size changes her scroll position.
  const writer = await tcp_client(n2.listen, { name: "writer" }, "lobby");
  for (let i = 0; i < 120; i++) await writer.send(`line ${i} ${"and words ".repeat(i % 9)}`);
  writer.close();
  await ann.shows("line 119 ");
  for (let i = 0; i < 3; i++) {
    ann.press("PageUp");
    await until("a page up", () => !ann.screen().includes("line 119 "));
  }
  const [, read] = (await ann.settled()).match(/line (\d+) /);
  ben.say("news while ann reads");
  await ann.shows("1 new ↓");
  for (const [columns, rows] of [[60, 14], [140, 45], [40, 12], [90, 24]]) {
    ann.resize(columns, rows);
    await until(`line ${read} at ${columns}×${rows}`, () => ann.screen().includes(`line ${read} `));
  }
  assert.ok(!(await ann.settled()).includes("news while ann reads"));
  ann.press("End");
  await ann.shows("news while ann reads");

  // The client sends a paste of thirty lines as one message.
  const pasted = Array.from({ length: 30 }, (_, i) => `pasted ${i}`).join("\n");
  ben.paste(pasted);
  await ben.shows("pasted 29");
  ben.press("Enter");
  await page_shows("pasted 29");
  await until("the paste is stored as one", () => stored(n2.listen).filter((text) => text === pasted).length === 1);

  // No node is running, so Ben's message stays queued. He quits. At its next start, the client sends the message
  // exactly once.
  await n2.kill();
  await ben.shows("connection lost");
  ben.say("four, said to nobody");
  await ben.shows("1 waiting");
  ben.say("/quit");
  await ben.shows("[ended 0]");
  const again = await node("n2", { listen: n2.listen, peer: n2.peer });
  const back = tmux.open(client("ben"), size);
  await back.shows("four, said to nobody ✓");
  await ann.shows("four, said to nobody");
  await page_shows("four, said to nobody");
  assert.equal(count(await back.settled(), "four, said to nobody"), 1);
  const all = stored(again.listen);
  for (const text of ["one, from", "two, from", "three, into", "news while", "four, said"])
    assert.equal(all.filter((said) => said.startsWith(text)).length, 1, text);
});
