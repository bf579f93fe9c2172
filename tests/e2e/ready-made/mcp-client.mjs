// Connects the official TypeScript client, from the folder in the first argument, to the server that the others start.
// Its input and output are those of `mcp_client.py`.

import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [installed, command, ...args] = process.argv.slice(2);
const require = createRequire(`${installed}/package.json`);
const { Client } = require("@modelcontextprotocol/sdk/client/index.js");
const { StdioClientTransport } = require("@modelcontextprotocol/sdk/client/stdio.js");

const transport = new StdioClientTransport({ command, args, env: process.env });
// The client tells the negotiated version only to its transport.
let version;
transport.setProtocolVersion = (negotiated) => (version = negotiated);

const client = new Client({ name: "test", version: "1" });
await client.connect(transport);
const { tools } = await client.listTools();
console.log(JSON.stringify({ version, tools: tools.map((tool) => tool.name) }));
for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await client.callTool(JSON.parse(line))));
await client.close();
