// Runs the client with which docs/PROTOCOL.md begins.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { bot_chat } from "./support/bot-chat.mjs";
import { root, until } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

test("the manual's client of twenty lines reads a room, and answers", async ({ on_end }) => {
  const [, source] = /```python\n(.*?)\n```/s.exec(readFileSync(`${root}/docs/PROTOCOL.md`, "utf8"));
  assert.ok(source.split("\n").length <= 20);
  const { nodes, ann, run } = await bot_chat(on_end);
  const client = run(["python3", "-u", "-c", source.replace("9001", nodes[1].listen.split(":")[1])]);
  await until("it has joined", () => client.output.includes("joined ops"));
  await ann.send("ping", "ops");
  await until("it shows its answer", () => client.output.endsWith("ann: ping\necho: pong\n"));
  assert.equal((await ann.expect({ type: "history", room: "ops" })).messages.at(-1).text, "pong");
});
