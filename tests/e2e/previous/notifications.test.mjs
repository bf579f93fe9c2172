// Tests notifications in a cluster that still has nodes of the previous version.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { until } from "../support/programs.mjs";
import { push_service } from "../support/push-service.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

const TURN_MS = 500;
const NOTIFYING = ["--push-allow", "127.0.0.1", "--notify-waits", `idle=50,active=300,turn=${TURN_MS},settle=0,room=0`];

test("a mention at an old node is pushed once, and settings pass through old nodes", async ({ on_end }) => {
  const cluster = mixed_cluster(on_end);
  const service = await push_service();
  on_end(service.close);
  const upgraded = await cluster.node("new1", TODAY, null, NOTIFYING);
  const old = await cluster.node("old1", PREVIOUS, upgraded, NOTIFYING);
  const other = await cluster.node("old2", PREVIOUS, upgraded, NOTIFYING);
  const ann = await cluster.member(upgraded, "ann");
  await ann.expect({ type: "join", room: "lobby" });
  await ann.expect({ type: "notify", room: "lobby", level: "all", words: ["oncall"] });
  await ann.expect({ type: "notify_target", kind: "ntfy", url: `${service.origin}/ann` });

  const bob = await cluster.member(other, "bob");
  // The second push shows that the first has not come twice.
  for (const text of ["ann, look", "who is oncall?"]) {
    await bob.send(text);
    assert.equal((await service.next()).text, text);
  }

  // A node that stops before it has recorded a push and told its peers leaves that push to the next node.
  await sleep(5 * TURN_MS);
  await upgraded.stop();
  const later = await cluster.client(await cluster.node("new2", TODAY, old, NOTIFYING), { token: ann.token });
  await until("the second new node has ann's settings", async () => {
    const { words, levels, targets } = await later.expect({ type: "notify" });
    assert.deepEqual([words, levels, targets.length], [["oncall"], { lobby: "all" }, 1]);
    return true;
  });
  await upgraded.start();
  for (const text of ["ann, with four nodes", "ann, once more"]) {
    await bob.send(text);
    assert.equal((await service.next()).text, text);
    // By then all nodes have had their turn.
    await sleep(5 * TURN_MS);
    assert.equal(service.waiting(), 0);
  }
});
