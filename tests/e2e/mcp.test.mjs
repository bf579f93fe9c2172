// Replays to `chat mcp` what the official MCP clients wrote, and compares the answers. It needs neither library.
// `CHAT_BLESS=1 ./test mcp` records the transcripts.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { call_every_tool, converse, transcript_file } from "./support/mcp.mjs";
import { expect, test } from "./support/test.mjs";

for (const client of ["typescript", "python"]) {
  test(`chat mcp answers the recorded requests of the official ${client} client`, async ({ on_end }) => {
    const stored = readFileSync(transcript_file(client), "utf8");
    const requests = stored.split("\n").filter((line) => line.startsWith("> ")).map((line) => line.slice(2));
    const transcript = await call_every_tool(on_end, (server) => replay(requests, server));
    expect(transcript, "if the change is intended, run CHAT_BLESS=1 ./test mcp").toBe(stored);
  });
}

/** Takes the lines that it writes from the start of `requests`. */
async function replay(requests, { chat, command, env, ids }) {
  const server = converse(chat.run(command, env));
  const input = [];
  const output = [];
  const replay_through = async (method) => {
    for (;;) {
      assert.ok(requests.length > 0, `the transcript has no further ${method}: run CHAT_BLESS=1 ./test mcp`);
      const line = ids.restore(requests.shift());
      const request = JSON.parse(line);
      input.push(line);
      server.write(line);
      if ("id" in request) output.push(await server.read());
      if (request.method === method) return JSON.parse(output.at(-1)).result ?? assert.fail(output.at(-1));
    }
  };
  const { tools } = await replay_through("tools/list");
  return {
    tools: tools.map((tool) => tool.name),
    call: () => replay_through("tools/call"),
    close: async () => {
      output.push(...(await server.close()));
      return { input, output };
    },
  };
}
