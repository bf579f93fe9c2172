// Three machines go from the previous version to today's and back, one by one, while people write and alerts page.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { COMMAND_TIMEOUT, lasting_address, until } from "../support/programs.mjs";
import { push_service } from "../support/push-service.mjs";
import { test } from "../support/test.mjs";
import { mixed_cluster, PREVIOUS, TODAY } from "./cluster.mjs";

/** The timers stay as they are: shorter turns would repeat a page before the nodes can hear that it was sent. */
const NOTIFYING = ["--push-allow", "127.0.0.1"];
const WRITE_EVERY_MS = 250;
const FAILOVER_MS = 60_000;

test.describe.configure({ timeout: 600_000 });

test("on the mesh, an upgrade and the way back lose and repeat nothing", ({ on_end }) => upgrade_and_go_back(on_end, []));

test("on NATS, an upgrade and the way back lose and repeat nothing", async ({ on_end }) => {
  const address = await lasting_address();
  const [host, port] = address.split(":");
  const server = spawn(process.env.NATS_SERVER ?? "/usr/sbin/nats-server", ["--addr", host, "--port", port], { stdio: "ignore" });
  on_end(() => server.kill());
  await upgrade_and_go_back(on_end, ["--nats", `nats://${address}`]);
});

async function upgrade_and_go_back(on_end, engine_args) {
  const cluster = mixed_cluster(on_end);
  const phone = await push_service();
  on_end(phone.close);
  const machines = [];
  for (const name of ["n1", "n2", "n3"]) {
    const node = await cluster.node(name, PREVIOUS, machines[0]?.node, [...NOTIFYING, ...engine_args]);
    machines.push({ node, bridge: await cluster.bridge(`${name}-bridge`, PREVIOUS, node) });
  }
  const { people, app } = await found_team(cluster, machines[0].node, phone);
  await wait_until_complete(cluster, machines[0].node);
  const followed = follow_room(cluster, machines, app.token);
  const writers = people.map((person, at) => keep_writing(cluster, machines, at, person));

  const alerts = [];
  const paged = [];
  // The phone also hears that its pages are resolved.
  const take_push = async () => paged.push(...(/(?<=firing: )alert \d+/.exec((await phone.next()).text) ?? []));
  const page = async (first) => {
    const summary = `alert ${alerts.length}`;
    const report = (at, event_action) =>
      post(machines, at, `hook/${app.token}?urgent=olga`, { event_action, dedup_key: summary, payload: { summary } });
    alerts.push(summary);
    await report(first, "trigger");
    while (!paged.includes(summary)) await take_push();
    // A monitor repeats its report, and may reach any machine with it.
    await report(first + 1, "trigger");
    await report(first + 1, "resolve");
    await Promise.all(writers.map((writer) => writer.next()));
  };
  for (const version of [TODAY, PREVIOUS])
    for (const [at, { node, bridge }] of machines.entries()) {
      await Promise.all([bridge.stop(), node.stop()]);
      await page(at);
      await node.start(version);
      await bridge.start(version);
      await wait_until_complete(cluster, node);
      await page(at);
      // If a node stops before the others know of its push, they repeat it.
      await wait_until_complete(cluster, node);
    }

  const written = await Promise.all(writers.map((writer) => writer.stop()));
  await wait_until_complete(cluster, machines[0].node);
  const assert_complete = (messages) => {
    for (const [at, texts] of written.entries())
      assert.deepEqual(messages.map(({ text }) => text).filter((text) => text.startsWith(`writer ${at}:`)), texts);
    const reports = messages.filter(({ from, reply_to }) => from === "monitor" && !reply_to);
    assert.deepEqual(reports.map(({ text }) => /alert \d+/.exec(text)?.[0]), alerts);
    return true;
  };
  await until("the follower has each message once", () => assert_complete(followed));
  for (const { node } of machines) assert_complete(await whole_room(await cluster.client(node, { token: people[0].token })));
  while (phone.waiting() > 0) await take_push();
  assert.deepEqual(paged, alerts);
}

/** Runs a command of the previous version as the operator of a node. */
const operate = (cluster, args) => promisify(execFile)(PREVIOUS.file, args, { ...COMMAND_TIMEOUT, env: cluster.space.env() });

const wait_until_complete = (cluster, { listen }) => operate(cluster, ["status", "--wait", "--node", listen]);

/** Creates an invite-only chat with three writers, a monitor, and the owner olga, whose phone gets the pages. */
async function found_team(cluster, node, phone) {
  const people = [];
  for (const name of ["ann", "bob", "cleo"]) {
    const member = await cluster.member(node, name);
    people.push({ name, token: member.token });
    member.close();
  }
  const olga = await cluster.member(node, "olga");
  await operate(cluster, ["user", "role", "olga", "owner", "--data", node.data]);
  await operate(cluster, ["team", "set", "--access", "invite-only", "--yes", "--data", node.data]);
  await olga.expect({ type: "notify_target", kind: "ntfy", url: `${phone.origin}/olga` });
  const app = await olga.expect({ type: "app", name: "monitor", rooms: ["ops"], read: true });
  olga.close();
  return { people, app };
}

/** Posts to the bridge of the machine `first`, and then to the next ones, until one takes it. */
function post(machines, first, path, body, is_taken = () => true) {
  let at = first;
  const attempt = async () => {
    const { web } = machines[at++ % machines.length].bridge.ready;
    const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    const response = await fetch(`http://${web}/${path}`, { ...request, signal: AbortSignal.timeout(10_000) });
    const answer = await response.text();
    assert.ok(response.ok && is_taken(answer), answer);
    return true;
  };
  return until(`a bridge takes ${body.text ?? body.dedup_key}`, attempt, FAILOVER_MS);
}

/**
 * Writes through the bridges, and repeats a message with its nonce until it is acknowledged. `next` waits for one more
 * message, and `stop` returns the texts of all.
 */
function keep_writing(cluster, machines, home, person) {
  const texts = [];
  let is_writing = true;
  cluster.on_end(() => (is_writing = false));
  const write = async () => {
    while (is_writing) {
      const message = { ...person, room: "ops", text: `writer ${home}: ${texts.length}`, nonce: `n${texts.length}` };
      await post(machines, home, "send", message, (answer) => JSON.parse(answer).frames.some(({ type }) => type === "sent"));
      texts.push(message.text);
      await sleep(WRITE_EVERY_MS);
    }
    return texts;
  };
  const done = write();
  // `stop` reports a failure.
  done.catch(() => {});
  return {
    next: (count = texts.length) => until(`writer ${home} goes on`, () => texts.length > count, FAILOVER_MS),
    stop() {
      is_writing = false;
      return done;
    },
  };
}

/** Returns a list that grows by each message that the previous version's `chat tail` prints. */
function follow_room(cluster, machines, token) {
  const token_file = `${cluster.space.folder}/monitor.token`;
  writeFileSync(token_file, token, { mode: 0o600 });
  const nodes = machines.flatMap(({ node }) => ["--node", node.listen]);
  const args = ["tail", "ops", "--follow", "--json", "--lines", "200", "--token-file", token_file, ...nodes];
  const tail = spawn(PREVIOUS.file, args, { env: cluster.space.env(), stdio: ["ignore", "pipe", "ignore"] });
  cluster.on_end(() => tail.kill());
  const messages = [];
  createInterface({ input: tail.stdout }).on("line", (line) => {
    const frame = JSON.parse(line);
    // Only an update has a type.
    if (frame.type === undefined) messages.push(frame);
  });
  return messages;
}

async function whole_room(client, before) {
  const { messages, more } = await client.expect({ type: "history", room: "ops", limit: 200, before });
  return more ? [...(await whole_room(client, messages[0].ts)), ...messages] : messages;
}
