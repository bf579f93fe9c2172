// Runs the session and the client with which docs/PROTOCOL.md begins.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";

import { bot_chat } from "./support/bot-chat.mjs";
import { root, until } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

/** The values of these fields depend on the run, or on who else is in the room. */
const VARYING = ["server", "node", "uid", "token", "id", "ts", "users", "since", "copies"];

/** Returns the manual's first block of code in this language. */
function first_block(language) {
  const page = readFileSync(`${root}/docs/PROTOCOL.md`, "utf8");
  return page.split(`\`\`\`${language}\n`)[1].split("\n```")[0];
}

test("the manual's first session gets the frames that it shows", async ({ on_end }) => {
  const { nodes } = await bot_chat(on_end);
  const [host, port] = nodes[1].listen.split(":");
  const socket = connect({ host, port: Number(port) });
  on_end(() => socket.destroy());
  const frames = [];
  createInterface({ input: socket }).on("line", (line) => frames.push(JSON.parse(line)));

  for (const line of first_block("text").split("\n")) {
    const json = line.slice(2);
    if (line.startsWith(">")) {
      socket.write(`${json}\r\n`);
      continue;
    }
    const shown = JSON.parse(json.replace(",…}", "}"));
    const frame = await until(`${shown.type} comes`, () => frames.find((each) => each.type === shown.type));
    for (const [field, value] of Object.entries(shown)) {
      if (VARYING.includes(field)) assert.equal(typeof frame[field], typeof value, `${field} of ${shown.type}`);
      else assert.deepEqual(frame[field], value, `${field} of ${shown.type}`);
    }
  }
});

test("the manual's client of twenty lines reads a room, and answers", async ({ on_end }) => {
  const source = first_block("python");
  assert.ok(source.split("\n").length <= 20);
  const { nodes, ann, run } = await bot_chat(on_end);
  const client = run(["python3", "-u", "-c", source.replace("9001", nodes[1].listen.split(":")[1])]);
  await until("it has joined", () => client.output.includes("joined ops"));
  await ann.send("ping", "ops");
  await until("it shows its answer", () => client.output.endsWith("ann: ping\necho: pong\n"));
  assert.equal((await ann.expect({ type: "history", room: "ops" })).messages.at(-1).text, "pong");
});
