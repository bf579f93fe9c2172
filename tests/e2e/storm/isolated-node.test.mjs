// A storm of alerts reaches both sides of a partition, with the default rate limit and the real timers.
//
// The sides run in turns, while the other one is suspended. So they cannot hear each other, and no bridge can move away
// from its side.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { event, monitored_team, NOTIFYING, wait_until_complete } from "../support/alerts.mjs";
import { mixed_cluster, TODAY } from "../support/cluster.mjs";
import { until } from "../support/programs.mjs";
import { test } from "../support/test.mjs";

const ALERTS = 2000;
const SENDERS = 8;
const SETTLE_MS = 120_000;

/** The alerts with even numbers fire on the first side. Half of all alerts recover on the other side. */
const side_of = { trigger: (number) => number % 2, resolve: (number) => (number >> 1) % 2 };

const name_of = (number) => `host ${number} is down`;

test("after 2,000 alerts and their recoveries on both sides of a partition, no page stays open", async ({ on_end }) => {
  const cluster = mixed_cluster(on_end);
  const nodes = [];
  for (const name of ["n1", "n2", "n3"]) nodes.push(await cluster.node(name, TODAY, nodes[0], [...NOTIFYING, "--rate", "5"]));
  const team = await monitored_team(cluster, nodes[0]);
  const sides = [
    { nodes: nodes.slice(2), bridge: await cluster.bridge("isolated", TODAY, nodes[2]) },
    { nodes: nodes.slice(0, 2), bridge: await cluster.bridge("majority", TODAY, nodes[0]) },
  ];
  const signal = (side, action) => [...side.nodes, side.bridge].forEach((program) => program[action]());

  /** Posts like a sender that tries again after a 429 or a 503. */
  const post = async (bridge, body) => {
    for (;;) {
      const response = await team.post(bridge, body);
      const answer = await response.text();
      if (response.ok) return;
      assert.ok([429, 503].includes(response.status), answer);
      await sleep(1000 * Number(response.headers.get("retry-after")));
    }
  };
  const take_turn = async (at, action) => {
    const side = sides[at];
    signal(sides[1 - at], "pause");
    signal(side, "resume");
    await until("the side has lost the other one", () => reaches_only_own_nodes(cluster, side), SETTLE_MS);
    const numbers = [...Array(ALERTS).keys()].filter((number) => side_of[action](number) === at).values();
    const send = async () => {
      for (const number of numbers) await post(side.bridge, event(action, name_of(number)));
    };
    await Promise.all(Array.from({ length: SENDERS }, send));
  };
  for (const at of [0, 1]) {
    await test.step(`the alerts of side ${at}`, () => take_turn(at, "trigger"));
    assert.ok((await team.pages(sides[at].nodes[0])).some(({ state }) => state === "open"));
  }
  for (const at of [1, 0]) await test.step(`the recoveries of side ${at}`, () => take_turn(at, "resolve"));

  signal(sides[1], "resume");
  await wait_until_complete(cluster, nodes[0]);
  const unresolved = async (node) => (await team.pages(node)).filter(({ state }) => state !== "resolved").map(({ text }) => text);
  for (const node of nodes)
    await until("no page is open", async () => (await unresolved(node)).length === 0, SETTLE_MS);

  // The first four alerts have all combinations of sides.
  const again = [0, 1, 2, 3].map(name_of);
  for (const [at, name] of again.entries()) await post(sides[at % 2].bridge, event("trigger", name));
  for (const node of nodes)
    await until(
      "only the next firings have open pages",
      async () => {
        const names = (await unresolved(node)).map((text) => /host \d+ is down/.exec(text)?.[0]);
        assert.deepEqual(names.sort(), again);
        return true;
      },
      SETTLE_MS,
    );
  await post(sides[1].bridge, event("trigger", "the last alert"));
  await team.rings("the last alert");
});

async function reaches_only_own_nodes(cluster, { nodes }) {
  for (const node of nodes) {
    const visitor = await cluster.client(node, { name: "visitor", no_token: true });
    const stats = await visitor.expect({ type: "stats" }).finally(visitor.close);
    if (stats.nodes.filter(({ up }) => up).length !== nodes.length) return false;
  }
  return true;
}
