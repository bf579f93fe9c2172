// Runs programs that have Slack's address built in, unmodified, by the recipe in docs/reference/SLACK-API.md. `./test bots` starts it in
// network and mount namespaces that have nothing but loopback.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { createInterface } from "node:readline";

import { bot_chat } from "../support/bot-chat.mjs";
import { root, target, until } from "../support/programs.mjs";
import { test } from "../support/test.mjs";

const BOT_MS = 30_000;
const installed = `${target}/bots`;

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "run this by ./test bots");

test("ready-made programs behind a proxy for slack.com", async ({ on_end }) => {
  const chat = await behind_proxy(on_end);
  await test.step("Errbot answers a command in a room and in a direct message", () => errbot(chat));
  await test.step("slack-machine answers a mention", () => slack_machine(chat));
  await test.step("slack-mcp-server lists rooms, and reads and posts by a room's name", () => mcp_server(chat));
  await test.step("Ansible posts, replies and updates", () => ansible(chat));
});

async function behind_proxy(on_end) {
  const chat = await bot_chat(on_end, { rate: 5 });
  const path = (name) => `${chat.space.folder}/${name}`;
  const write = (name, text) => writeFileSync(path(name), text);
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=chat.example.org -addext subjectAltName=DNS:chat.example.org";
  execFileSync("openssl", [...request.split(" "), "-keyout", path("key.pem"), "-out", path("chat.pem")], { stdio: "ignore" });
  const tls = ["--tls-cert", path("chat.pem"), "--tls-key", path("key.pem"), "--public-url", "https://chat.example.org/"];
  await chat.server("chat-web", "127.0.0.2:443", ["--node", chat.nodes[0].listen, ...tls]);

  const recipe = readFileSync(`${root}/docs/reference/SLACK-API.md`, "utf8").split("### If Slack's address is built in")[1];
  const [commands, settings] = [...recipe.matchAll(/```\w+\n(.*?)```/gs)].map((match) => match[1]);
  write("hosts", "127.0.0.1 localhost\n127.0.0.2 chat.example.org\n");
  for (const [own, usual] of [["hosts", "/etc/hosts"], ["chat.pem", "/etc/ssl/certs/ca-certificates.crt"], ["", "/etc/haproxy"]])
    execFileSync("mount", ["--bind", path(own), usual]);
  execFileSync("sh", ["-ec", commands], { stdio: "ignore" });
  write("haproxy.cfg", settings);
  chat.run(["haproxy", "-f", path("haproxy.cfg")]);
  await until("the proxy listens", () => execFileSync("ss", ["-ltn"]).includes("127.0.0.1:443"));

  const run = (command, env) => chat.run(command, { SSL_CERT_FILE: path("trusted.pem"), ...env });
  const messages = async (room = "ops") => (await chat.ann.expect({ type: "history", room })).messages;
  const answers = async (bot, question, expected, room = "ops") => {
    await chat.ann.send(question, room);
    const has_answered = async () => (await messages(room)).some((it) => it.from === "robot" && expected.test(it.text));
    await until(question, has_answered, BOT_MS).catch((error) => assert.fail(`${error.message}\n${bot.output.slice(-4000)}`));
  };
  return { ...chat, path, write, run, messages, answers };
}

async function errbot({ token, path, write, run, answers }) {
  mkdirSync(path("errbot-data"));
  const identity = { token: `xoxb-${token}`, app_token: token };
  const settings = { BACKEND: "SlackV3", BOT_DATA_DIR: path("errbot-data"), BOT_EXTRA_PLUGIN_DIR: [], BOT_LOG_FILE: "", BOT_LOG_LEVEL: "INFO", BOT_ADMINS: ["@ann"], BOT_IDENTITY: identity };
  write("config.py", python_settings(settings));
  const bot = run([`${installed}/errbot/bin/errbot`]);
  try {
    await until("the plugins are active", () => bot.output.includes("Plugin activation done"), BOT_MS).catch(() => assert.fail(bot.output));
    await answers(bot, "!echo from Errbot", /^from Errbot/);
    await answers(bot, "!uptime", /been up/, "@robot");
  } finally {
    await bot.kill();
  }
}

async function slack_machine({ token, write, run, answers }) {
  write("local_settings.py", python_settings({ SLACK_APP_TOKEN: token, SLACK_BOT_TOKEN: `xoxb-${token}` }));
  const bot = run([`${installed}/slack-machine/bin/slack-machine`]);
  await answers(bot, "@robot hello", /Hello, @ann/).finally(bot.kill);
}

async function mcp_server({ ann, token, run, messages }) {
  await ann.send("the disk is full");
  const env = { SLACK_MCP_XOXB_TOKEN: `xoxb-${token}`, SLACK_MCP_ADD_MESSAGE_TOOL: "true" };
  const server = run([`${installed}/node_modules/.bin/slack-mcp-server`, "--transport", "stdio"], env);
  const answers = [];
  createInterface({ input: server.child.stdout }).on("line", (line) => answers.push(line));
  let last_id = 0;
  const ask = (method, params) => {
    const id = ++last_id;
    server.child.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", id, method, params })}\n`);
    return until(method, () => answers.find((line) => JSON.parse(line).id === id), BOT_MS).catch(() => assert.fail(server.output));
  };
  const tool = (name, fields) => ask("tools/call", { name, arguments: fields });
  await ask("initialize", { protocolVersion: "2025-03-26", capabilities: {}, clientInfo: { name: "test", version: "1" } });
  assert.match(await tool("channels_list", { channel_types: "public_channel" }), /#ops/);
  assert.match(await tool("conversations_history", { channel_id: "#ops", limit: "10" }), /ann.*the disk is full/);
  const posted = await tool("conversations_add_message", { channel_id: "#ops", text: "from MCP" });
  assert.equal((await messages()).at(-1).text, "from MCP", posted);
}

async function ansible({ token, write, run, messages }) {
  const slack = (fields) => ({ "community.general.slack": { token: `xoxb-${token}`, ...fields } });
  const tasks = [
    { ...slack({ channel: "#ops", msg: "deploying" }), register: "post" },
    slack({ channel: "{{ post.channel }}", thread_id: "{{ post.ts }}", msg: "step 1" }),
    slack({ channel: "{{ post.channel }}", message_id: "{{ post.ts }}", msg: "deployed" }),
  ];
  write("deploy.yml", JSON.stringify([{ hosts: "localhost", gather_facts: false, tasks }]));
  const playbook = run([`${installed}/ansible/bin/ansible-playbook`, "deploy.yml"]);
  assert.equal((await playbook.gone)[0], 0, playbook.output);
  const [post, reply] = (await messages()).slice(-2);
  assert.deepEqual([post.text, reply.text, reply.reply_to], ["deployed", "step 1", post.id]);
}

function python_settings(settings) {
  return Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`).join("");
}
