// Runs two nodes with the same members. On one, each member has a Web Push target and keywords. `bench/run notify` runs it.

import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";

import { start, until, workspace } from "../../tests/e2e/support/programs.mjs";
import { tcp_client } from "../../tests/e2e/support/tcp-client.mjs";

const MEMBERS = Number(process.env.MEMBERS ?? 1000);
const KEYWORDS = 20;
const TURNS = 9;
/** Processor time varies by a tenth from turn to turn, so it needs more turns. */
const COST_TURNS = 35;
const TURN_MS = 1500;
/** While it measures delays, the benchmark writes a message at this interval. */
const PROBE_MS = 5;
const CLOCK_TICK_US = 10_000;
const TEXT = "The deploy of the billing service is done, and the graphs look as they did before it began.";

const quantile = (values, share) => values.toSorted((one, other) => one - other)[Math.floor(values.length * share)];
const median = (values) => quantile(values, 0.5);
const range = (count) => Array.from({ length: count }, (_, at) => at);

/** Calls `work` for each member, four at a time. */
async function for_members(work) {
  let next = 0;
  const worker = async () => {
    while (next < MEMBERS) await work(next++);
  };
  await Promise.all(range(4).map(worker));
}

async function start_node(space, name) {
  const addresses = ["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  const notify = ["--push-allow", "127.0.0.1", "--notify-waits", "settle=0,room=0,everybody=0"];
  const node = await start("chat-node", [...addresses, ...notify, "--data", `${space.folder}/${name}`], space);
  return { ...node, listen: node.ready.nodes[0].listen };
}

/** Returns the members' tokens. */
async function add_members(node) {
  const tokens = [];
  await for_members(async (number) => {
    const member = await tcp_client(node.listen, { name: `person${number}` }, "lobby");
    tokens[number] = (await member.expect({ type: "password", new: "rye bread and radishes" })).token;
    member.close();
  });
  return tokens;
}

async function add_targets(node, tokens, service) {
  await for_members(async (number) => {
    const member = await tcp_client(node.listen, { token: tokens[number] }, "lobby");
    await member.expect({ type: "notify", words: range(KEYWORDS).map((word) => `word${number}x${word}`) });
    const keys = { p256dh: createECDH("prime256v1").generateKeys("base64url"), auth: randomBytes(16).toString("base64url") };
    await member.expect({ type: "notify_target", kind: "web", url: `${service}/${number}`, page: "https://chat.example/", ...keys });
    member.close();
  });
}

function processor_us({ pid }) {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
  return (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_US;
}

/** Returns the node's processor time for a message in µs, with `at_once` messages on their way. */
async function cost(node, at_once) {
  const writer = await tcp_client(node.listen, { name: `writer${randomBytes(4).toString("hex")}` }, "lobby");
  const before = processor_us(node);
  const end = performance.now() + TURN_MS;
  let count = 0;
  const write = async () => {
    for (; performance.now() < end; count++) await writer.send(TEXT);
  };
  await Promise.all(range(at_once).map(write));
  // The search index takes the messages in afterwards.
  await writer.expect({ type: "search", query: "nowhere" });
  await sleep(100);
  writer.close();
  return (processor_us(node) - before) / count;
}

/** Writes `@room`, and waits for the three seconds after which the pushes begin. */
async function mention_everybody(node, token) {
  const writer = await tcp_client(node.listen, { token }, "lobby");
  await writer.send("@room checkout is down");
  writer.close();
  await sleep(3000);
}

/** Returns the delays in ms of messages on their way to a reader. They are written until `is_over`. */
async function delays(node, token, is_over) {
  const found = [];
  const reader = await tcp_client(node.listen, { name: `reader${randomBytes(4).toString("hex")}` }, "probes", ({ type, text }) => {
    if (type === "new_message") found.push(performance.now() - Number(text));
  });
  const writer = await tcp_client(node.listen, { token }, "probes");
  const began = performance.now();
  const acknowledged = [];
  while (!is_over(performance.now() - began)) {
    acknowledged.push(writer.send(String(performance.now())));
    await sleep(PROBE_MS);
  }
  const took_ms = performance.now() - began;
  await Promise.all(acknowledged);
  await until("the reader has all messages", () => found.length === acknowledged.length);
  writer.close();
  reader.close();
  return { took_ms, found };
}

const counter = new Int32Array(new SharedArrayBuffer(4));
const pushes = () => Atomics.load(counter, 0);
const service = new Worker(new URL("service.mjs", import.meta.url), { workerData: { pushes: counter } });
const [service_port] = await once(service, "message");
const space = workspace();
const nodes = [];
try {
  nodes.push(await start_node(space, "without"));
  const tokens = await add_members(nodes[0]);
  await nodes.pop().stop();
  cpSync(`${space.folder}/without`, `${space.folder}/with`, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  for (const name of ["without", "with"]) nodes.push(await start_node(space, name));
  await add_targets(nodes[1], tokens, `http://127.0.0.1:${service_port}`);

  const rows = [];
  for (const at_once of [1, 64]) {
    const costs = [[], []];
    for (const _ of range(COST_TURNS)) for (const at of [0, 1]) costs[at].push(await cost(nodes[at], at_once));
    rows.push([`processor time for a message, ${at_once} at a time, µs`, ...costs.map(median)]);
  }
  const calm = [];
  const busy = [];
  const bystander = [];
  const [plain, pushing] = nodes;
  const [token] = tokens;
  const during_pushes = async (node) => {
    const all = pushes() + MEMBERS - 1;
    await mention_everybody(pushing, token);
    return delays(node, token, (ms) => pushes() >= all || ms > 30_000);
  };
  for (const turn of range(TURNS)) {
    busy.push(await during_pushes(pushing));
    // This node sends no pushes, so its extra delay comes only from the shared cores.
    bystander.push(await during_pushes(plain));
    await mention_everybody(plain, token);
    calm.push(await delays(plain, token, (ms) => ms >= busy[turn].took_ms));
  }
  const delay = (turns, share) => median(turns.map(({ found }) => quantile(found, share)));
  rows.push(
    ["delay of a message after `@room`, median, ms", delay(calm, 0.5), delay(busy, 0.5)],
    ["the same, p99, ms", delay(calm, 0.99), delay(busy, 0.99)],
    ["p99 of both nodes while the one with targets pushes, ms", delay(bystander, 0.99), delay(busy, 0.99)],
  );

  console.log("| what | without targets | with targets and keywords | ratio |\n|---|---:|---:|---:|");
  for (const [what, without, with_targets] of rows)
    console.log(`| ${what} | ${without.toFixed(2)} | ${with_targets.toFixed(2)} | ${(with_targets / without).toFixed(2)} |`);
  console.log(`\n\`@room\` made ${pushes() / (2 * TURNS)} pushes in ${(median(busy.map(({ took_ms }) => took_ms)) / 1000).toFixed(1)} s.`);
} finally {
  for (const node of nodes) await node.kill();
  await service.terminate();
  space.close();
}
