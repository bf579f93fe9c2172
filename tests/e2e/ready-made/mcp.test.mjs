// Lets the official MCP clients call every tool of `chat mcp`, and checks the transcripts that `../mcp.test.mjs` replays.
// `./test mcp` installs the clients.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";

import { call_every_tool, converse, transcript_file } from "../support/mcp.mjs";
import { root, target } from "../support/programs.mjs";
import { expect, test } from "../support/test.mjs";

const here = `${root}/tests/e2e/ready-made`;
const CLIENTS = [
  { name: "typescript", version: "2025-11-25", command: [process.execPath, `${here}/mcp-client.mjs`, `${target}/mcp`] },
  { name: "python", version: "2026-07-28", command: [`${target}/mcp/python/bin/python`, `${here}/mcp_client.py`] },
];

/** Runs the command in its arguments, and copies its input and output into the folder `$0`. */
const TEE = 'tee "$0/input" | "$@" | tee "$0/output"';

for (const client of CLIENTS) {
  test(`the official ${client.name} client calls every tool in version ${client.version}`, async ({ on_end }) => {
    test.setTimeout(120_000);
    const transcript = await call_every_tool(on_end, (server) => connect(client, server));
    const file = transcript_file(client.name);
    if (process.env.CHAT_BLESS) writeFileSync(file, transcript);
    expect(transcript, "the transcript is outdated: run CHAT_BLESS=1 ./test mcp").toBe(readFileSync(file, "utf8"));
  });
}

async function connect(client, { chat, command, env }) {
  const folder = mkdtempSync(`${chat.space.folder}/tee-`);
  const driver = converse(chat.run([...client.command, "sh", "-c", TEE, folder, ...command], env));
  const { version, tools } = JSON.parse(await driver.read());
  assert.equal(version, client.version);
  const lines = (name) => readFileSync(`${folder}/${name}`, "utf8").trimEnd().split("\n");
  return {
    tools,
    call: async (name, fields) => {
      driver.write(JSON.stringify({ name, arguments: fields }));
      return JSON.parse(await driver.read());
    },
    close: async () => {
      await driver.close();
      return { input: lines("input"), output: lines("output") };
    },
  };
}
