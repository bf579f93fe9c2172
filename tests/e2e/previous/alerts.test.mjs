// Tests that alerts page, and that their recoveries end the pages, while nodes and bridges have different versions.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";

import { event, monitored_team, NOTIFYING, wait_until_complete } from "../support/alerts.mjs";
import { lasting_address, until } from "../support/programs.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

const START = new Date(Date.now() - 3_600_000).toISOString();

/** Returns a report of Alertmanager about a group with one alert. */
function group(status, alertname, severity = "critical") {
  const endsAt = status === "resolved" ? new Date().toISOString() : undefined;
  const alert = { status, labels: { alertname, severity }, startsAt: START, endsAt };
  return { status, groupKey: alertname, externalURL: "http://alertmanager.example", alerts: [alert] };
}

/** Each format has the bodies for an alert's firing and for its recovery. */
const FORMATS = Object.entries({
  Event: { firing: (name) => event("trigger", name), recovery: (name) => event("resolve", name) },
  Group: { firing: (name) => group("firing", name), recovery: (name) => group("resolved", name) },
});

/** Starts nodes of these versions, and a bridge that tries them in this order. */
async function start_chat(on_end, node_versions, bridge_version) {
  const cluster = mixed_cluster(on_end);
  const nodes = [];
  for (const version of node_versions) nodes.push(await cluster.node(`n${nodes.length + 1}`, version, nodes[0], NOTIFYING));
  const team = await monitored_team(cluster, nodes[0]);
  const others = nodes.slice(1).flatMap(({ listen }) => ["--node", listen]);
  const bridge = await cluster.bridge("bridge", bridge_version, nodes[0], others);
  await until("the bridge has probed all nodes", async () => {
    const health = await (await fetch(`http://${bridge.ready.web}/health`)).json();
    return health.nodes.filter(({ up }) => up).length === nodes.length;
  });
  return { cluster, nodes, bridge, team };
}

/** Starts the real Alertmanager, which repeats its reports every two seconds. Returns a function that gives it an alert. */
async function start_alertmanager(cluster, url) {
  const { folder } = cluster.space;
  const address = await lasting_address();
  const route = { receiver: "chat", group_by: ["alertname"], group_wait: "0s", group_interval: "1s", repeat_interval: "2s" };
  writeFileSync(`${folder}/alertmanager.yml`, JSON.stringify({ route, receivers: [{ name: "chat", webhook_configs: [{ url }] }] }));
  const args = ["--config.file=alertmanager.yml", "--storage.path=.", "--cluster.listen-address=", `--web.listen-address=${address}`];
  const alertmanager = spawn("prometheus-alertmanager", args, { cwd: folder, stdio: "ignore" });
  cluster.on_end(() => alertmanager.kill("SIGKILL"));
  return (alertname, endsAt) => {
    const body = JSON.stringify([{ labels: { alertname, severity: "critical" }, startsAt: START, endsAt }]);
    const request = { method: "POST", headers: { "content-type": "application/json" }, body };
    return until("Alertmanager takes the alert", async () => (await fetch(`http://${address}/api/v2/alerts`, request)).ok);
  };
}

for (const [when, bridge_place] of [["after the first node", 1], ["last", 3]])
  test(`Alertmanager pages and resolves during an upgrade in which its bridge goes ${when}`, async ({ on_end }) => {
    const { cluster, nodes, bridge, team } = await start_chat(on_end, [PREVIOUS, PREVIOUS, PREVIOUS], PREVIOUS);
    const report = await start_alertmanager(cluster, team.url(bridge));
    const names = [];
    const fire = async () => {
      names.push(`Outage${names.length}`);
      await report(names.at(-1), "2999-01-01T00:00:00Z");
      await team.rings(names.at(-1));
    };
    const recover = async (name) => {
      await report(name, new Date().toISOString());
      for (const node of nodes) await team.has_pages(node, name, ["resolved"]);
    };
    await fire();
    for (const upgraded of nodes.toSpliced(bridge_place, 0, bridge)) {
      await upgraded.stop();
      await upgraded.start(TODAY);
      await wait_until_complete(cluster, nodes[0]);
      await fire();
      await recover(names.at(-2));
    }
    await recover(names.at(-1));
    const messages = await team.messages(nodes[0]);
    assert.deepEqual(messages.map(({ text }) => /✅ resolved.*?(Outage\d)/.exec(text)?.[1] ?? text), names);
  });

test("an old bridge pages and resolves at a new node, also in turns with a new bridge", async ({ on_end }) => {
  const { cluster, nodes, bridge: old, team } = await start_chat(on_end, [TODAY], PREVIOUS);
  const upgraded = await cluster.bridge("upgraded", TODAY, nodes[0]);
  const turns = Object.entries({ Old: [old, old], Upward: [old, upgraded], Downward: [upgraded, old] });
  for (const [format, { firing, recovery }] of FORMATS)
    for (const [turn, [first, second]] of turns) {
      const name = format + turn;
      await team.post_once(first, firing(name));
      await team.post_once(second, firing(name));
      await team.has_pages(nodes[0], name, ["open"]);
      await team.post_once(second, recovery(name));
      await team.has_pages(nodes[0], name, ["resolved"]);
    }
  assert.equal((await team.messages(nodes[0])).length, FORMATS.length * turns.length);
  for (const name of ["EventOld", "EventUpward", "EventDownward"]) {
    await team.post_once(old, event("trigger", name));
    await team.has_pages(nodes[0], name, ["resolved", "open"]);
  }
});

test("a new bridge that has failed over to an old node takes a report to an upgraded one", async ({ on_end }) => {
  const { nodes, bridge, team } = await start_chat(on_end, [TODAY, PREVIOUS, TODAY], TODAY);
  const [first, old, last] = nodes;
  await team.post_once(bridge, event("trigger", "Before"));
  await team.has_pages(last, "Before", ["open"]);
  await first.kill();
  await team.post_once(bridge, event("trigger", "After"));
  await team.post_once(bridge, event("resolve", "Before"));
  await team.rings("After");
  await team.has_pages(old, "Before", ["resolved"]);
  await team.has_pages(old, "After", ["open"]);
  // Only an upgraded node shows the links of a new bridge's report.
  assert.match((await team.messages(old)).at(-1).text, /runbook\.example/);
});

test("with only an old node left, a new bridge loses no page and no recovery, and the upgraded node takes over", async ({ on_end }) => {
  const { cluster, nodes, bridge, team } = await start_chat(on_end, [TODAY, PREVIOUS], TODAY);
  const [upgraded, old] = nodes;
  for (const [format, { firing }] of FORMATS) await team.post_once(bridge, firing(`${format}Before`));
  await wait_until_complete(cluster, upgraded);
  await upgraded.kill();
  for (const [format, { firing, recovery }] of FORMATS) {
    for (const name of ["Before", "Short", "Long", "Long"]) await team.post_once(bridge, firing(format + name));
    await team.rings(`${format}Long`);
    for (const name of [`${format}Before`, `${format}Short`]) {
      await team.has_pages(old, name, ["open"]);
      await team.post_once(bridge, recovery(name));
      await team.has_pages(old, name, ["resolved"]);
    }
  }

  await upgraded.start();
  await wait_until_complete(cluster, upgraded);
  await old.stop();
  for (const [format, { firing, recovery }] of FORMATS) {
    await team.post_once(bridge, firing(`${format}Long`));
    await team.has_pages(upgraded, `${format}Long`, ["open"]);
    await team.post_once(bridge, recovery(`${format}Long`));
    for (const name of ["Before", "Short", "Long"]) await team.has_pages(upgraded, format + name, ["resolved"]);
  }
  assert.equal((await team.messages(upgraded)).length, 3 * FORMATS.length);
});

test("alerts that are open at the upgrade keep their messages, get no new page, and end by their recoveries", async ({ on_end }) => {
  const { nodes, bridge, team } = await start_chat(on_end, [PREVIOUS], PREVIOUS);
  const [node] = nodes;
  const post_all = async (kind, state) => {
    for (const [format, bodies] of FORMATS) await team.post_once(bridge, bodies[kind](format + state));
  };
  await post_all("firing", "Acknowledged");
  await team.acknowledge(node);
  await post_all("firing", "Open");
  await team.post_once(bridge, group("firing", "Warning", "warning"));
  const message_ids = async () => (await team.messages(node)).map(({ id }) => id);
  const page_states = async () => (await team.pages(node)).map(({ id, state }) => [id, state]);
  const messages = await message_ids();
  const pages = await page_states();
  assert.deepEqual(pages.map(([, state]) => state), ["acknowledged", "acknowledged", "open", "open"]);

  await Promise.all([bridge.stop(), node.stop()]);
  await node.start(TODAY);
  await bridge.start(TODAY);
  await post_all("firing", "Acknowledged");
  await post_all("firing", "Open");
  await team.post_once(bridge, group("firing", "Warning", "warning"));
  assert.deepEqual(await page_states(), pages);

  await post_all("recovery", "Acknowledged");
  await post_all("recovery", "Open");
  await team.post_once(bridge, group("resolved", "Warning", "warning"));
  assert.deepEqual(await page_states(), pages.map(([id]) => [id, "resolved"]));
  assert.deepEqual(await message_ids(), messages);
  for (const { text } of await team.messages(node)) assert.match(text, /✅ resolved/);
});
