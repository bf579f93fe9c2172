// Tests `/metrics` with Prometheus' own checker.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";

import { start, until, workspace } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

test("promtool finds nothing wrong with the metrics of a bridge and of a node", async ({ on_end }) => {
  const space = workspace();
  const running = [];
  on_end(async () => {
    for (const program of running) await program.kill();
    space.close();
  });
  const run = async (name, ...args) => {
    running.push(await start(name, [...args, "--listen", "127.0.0.1:0", "--secret-file", space.secret], space));
    return running.at(-1).ready;
  };
  const node = (name, ...more) =>
    run("chat-node", "--name", name, "--data", `${space.folder}/${name}`, "--peer", "127.0.0.1:0", ...more);
  const one = await node("n1", "--metrics", "127.0.0.1:0");
  await node("n2", "--join", one.nodes[0].peer);
  const bridge = await run("chat-web", "--node", one.nodes[0].listen);

  for (const address of [bridge.web, one.metrics]) {
    let input;
    await until("the metrics have a link", async () => {
      input = await (await fetch(`http://${address}/metrics`)).text();
      return input.includes("chat_node_peer_rtt_seconds{");
    });
    const { status, stdout, stderr } = spawnSync("promtool", ["check", "metrics"], { input, encoding: "utf8" });
    assert.equal(status, 0, stdout + stderr);
  }
});
