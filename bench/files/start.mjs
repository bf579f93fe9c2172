// Measures the start of a node with many files. Uploads would take minutes, so the files are written into its folder.

import { mkdirSync, writeFileSync } from "node:fs";

import { until } from "../../tests/e2e/support/programs.mjs";
import { blake3 } from "./blake3.mjs";
import { curl, median, range, run, sign_in, space, start_bridge, start_node, time } from "./servers.mjs";

const FILES = Number(process.env.FILES ?? 100_000);
const BATCH = 1000;
const TURNS = 9;
const INDEX_DEADLINE_MS = 60_000;

/** Stores a small file as the node would, and returns the path of its link. */
function store(data, uid, nonce) {
  const message = `${uid}.${nonce}`;
  const file = `${blake3(message).slice(0, 32)}-${message.length}`;
  const folder = `${data}/files/${file.slice(0, 2)}/${message}`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/${file}`, message);
  writeFileSync(`${folder}/sent`, "");
  return `files/${message}/${file}/a.txt`;
}

/** Makes a chat with so many messages that have a file each. Returns its user's token. */
async function fill(name, count) {
  const node = await start_node(name);
  const user = await sign_in(node, { name: "person" });
  const bridge = await start_bridge(node);
  let path;
  let sent;
  for (let first = 0; first < count; first += BATCH) {
    const send = (at) => {
      path = store(`${space.folder}/${name}`, user.uid, `f${first + at}`);
      return user.send(`[a.txt](${bridge.url}${path})`, `f${first + at}`);
    };
    await sent;
    sent = Promise.all(range(Math.min(BATCH, count - first)).map(send));
  }
  await sent;
  // The node serves only a file that is in its place and has its hash.
  if (path) await curl(bridge.url + path);
  const is_indexed = async () => (await user.ask({ type: "search", query: "txt" })).indexed !== false;
  await until("the search index is complete", is_indexed, INDEX_DEADLINE_MS);
  user.close();
  await Promise.all([bridge.stop(), node.stop()]);
  return user.token;
}

/** Returns the time from the start of the program until a user has the newest messages. */
async function time_start(name, token) {
  let node;
  let user;
  const ms = await time(async () => (user = await sign_in((node = await start_node(name)), { token })));
  user.close();
  await node.stop();
  return ms;
}

export async function start() {
  const full = await fill("full", FILES);
  const empty = await fill("empty", 0);
  await run("sync", "-f", space.folder);
  const turns = [];
  while (turns.length < TURNS) turns.push([await time_start("full", full), await time_start("empty", empty)]);
  const [ours, other] = [0, 1].map((side) => median(turns.map((turn) => turn[side])));
  return [{ what: `a start with ${FILES.toLocaleString("en")} files, ms`, ours, beside: "with none", other, most: 2 }];
}
