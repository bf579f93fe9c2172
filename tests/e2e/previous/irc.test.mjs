// Tests that nodes of the previous version serve today's IRC bridge.

import assert from "node:assert/strict";

import { raw_client } from "../support/irc.mjs";
import { until } from "../support/programs.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

const COUNT = 100;
const numbered = (word) => Array.from({ length: COUNT }, (_, number) => `${word} ${number}`);

test("an IRC client loses and repeats nothing when its old node is killed while both sides write", async ({ on_end }) => {
  const cluster = mixed_cluster(on_end);
  const first = await cluster.node("n1", PREVIOUS);
  const second = await cluster.node("n2", PREVIOUS, first);
  await cluster.client(second, { token: (await cluster.member(first, "alice")).token });
  const bob = await cluster.member(second, "bob");
  const bridge = await cluster.bridge("bridge", TODAY, first, ["--node", second.listen, "--irc", "127.0.0.1:0"]);
  const alice = await raw_client(Number(bridge.ready.irc.split(":")[1]), "alice");
  cluster.on_end(alice.close);
  await alice.gets("her room", (line) => line.command === "JOIN" && line.params[0] === "#ops");

  for (let number = 0; number < COUNT; number++) {
    const killed = number === COUNT / 2 && first.kill();
    await Promise.all([alice.ask(`PRIVMSG #ops :ping ${number}`), bob.send(`pong ${number}`), killed]);
  }
  const from_bob = () => alice.lines.filter((line) => line.command === "PRIVMSG").map((line) => line.text);
  const from_alice = () => bob.notices.filter((frame) => frame.type === "new_message" && frame.from === "alice");
  await until("both have all messages", () => from_bob().length >= COUNT && from_alice().length >= COUNT);
  assert.deepEqual(from_bob(), numbered("pong"));
  assert.deepEqual(from_alice().map((frame) => frame.text), numbered("ping"));
});
