// The scenario that the official MCP clients and the replay of their transcripts share.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { bot_chat } from "./bot-chat.mjs";
import { COMMAND_TIMEOUT, program, root, until } from "./programs.mjs";

const MESSAGE_ID = /\b[a-z0-9]{12}\.[\w-]{20,}/g;

/** A listing adds the date to a time after midnight has passed. */
const TIME = /(\d{4}-\d\d-\d\d )?\b\d\d:\d\d(?= )/g;
const WEB_ADDRESS = /http:\/\/[^/]+(?=\/files\/)/g;
const SERVER_VERSION = /(?<="name":"chat","version":")[^"]+/g;

export const transcript_file = (client) => `${root}/tests/e2e/samples/mcp-${client}.txt`;

/**
 * Calls every tool, checks the results and effects, and returns the transcript: `>` marks a line to the server, and `<`
 * its answer. `connect` starts a server and returns `{ tools, call, close }`. `close` returns the lines that have passed.
 */
export async function call_every_tool(on_end, connect) {
  const chat = await bot_chat(on_end);
  // Everybody uses Ann's node, so that no result depends on the speed of replication.
  const node = chat.nodes[1];
  const bo = await chat.client(node, { name: "bo" });
  await bo.expect({ type: "password", new: "coffee at nine" });
  await bo.send("@ann checkout returns 502");
  const login = ["login", node.listen, "--name", "ann"];
  execFileSync(program("chat"), login, { ...COMMAND_TIMEOUT, env: chat.space.env(), input: "tea at four", stdio: "pipe" });
  const token_file = `${chat.space.folder}/robot.token`;
  writeFileSync(token_file, chat.token, { mode: 0o600 });

  const ids = id_placeholders();
  const sections = [];
  const with_server = async (title, args, env, steps) => {
    const client = await connect({ chat, command: [program("chat"), "mcp", ...args], env, ids });
    const call = async (name, fields) => {
      const { content, isError } = await client.call(name, fields);
      assert.equal(isError, false, content[0].text);
      ids.learn(content[0].text);
      return content[0].text;
    };
    const result = await steps({ tools: client.tools, call, ann: chat.ann });
    sections.push(`# ${title}\n${interleave(await client.close())}`);
    return result;
  };
  const app = ["--node", node.listen, "--token-file", token_file];
  await with_server("A person", [], {}, catch_up);
  // Only this server has a short wait, so that no approval races against it.
  const question = await with_server("An app that gets no answer", app, { CHAT_TEST_TIMERS: "mcp-wait=300" }, ask_in_vain);
  await with_server("An app", app, {}, async (agent) => {
    await reply(agent);
    await get_approvals(agent, question);
    const attach = ["send", "ops", "--node", node.listen, "--file", "-", "--file-name", "pool.log"];
    execFileSync(program("chat"), attach, { ...COMMAND_TIMEOUT, env: chat.space.env(), input: "100 of 100\n", stdio: "pipe" });
    await read_log(agent);
  });
  const transcript = ids.replace(sections.join("\n"));
  return transcript.replace(TIME, "<time>").replace(WEB_ADDRESS, "<address>").replace(SERVER_VERSION, "<version>");
}

async function catch_up({ tools, call }) {
  assert.deepEqual(tools, ["unread", "read", "read_file", "search"]);
  const unread = await call("unread", {});
  assert.match(unread, /## ops · 1 unread\n.* bo \(for you\): @ann checkout returns 502/);
  assert.match(await call("read", { message: first_id(unread) }), /## ops · thread .*\n.* bo.*: @ann checkout returns 502/);
  assert.equal(first_id(await call("search", { query: "checkout" })), first_id(unread));
  assert.equal(await call("unread", { room: "ops" }), unread, "reading marks nothing as read");
}

/** Returns the id of the question. */
async function ask_in_vain({ call, ann }) {
  const unanswered = await call("ask", { room: "ops", question: "Restart db2?", to: ["ann"] });
  assert.match(unanswered, /This is no approval/);
  const id = first_id(unanswered);
  assert.equal((await find(ann, "@ann Restart db2?")).id, id);
  assert.equal(await call("wait", { id }), unanswered);
  return id;
}

async function reply({ tools, call, ann }) {
  assert.deepEqual(tools, ["read", "read_file", "search", "send", "ask", "wait"]);
  assert.equal(await call("read", {}), "## ops\n");
  assert.match(await call("read", { room: "ops" }), /bo.*: @ann checkout returns 502\n.* robot.*: @ann Restart db2\?/);
  const reply_to = first_id(await call("search", { query: "checkout from:bo" }));
  const sent = await call("send", { text: "The pool is empty.", reply_to });
  const message = await find(ann, "The pool is empty.");
  const report = await find(ann, "@ann checkout returns 502");
  assert.deepEqual([message.id, message.from, message.reply_to], [first_id(sent), "robot", report.id]);
}

async function get_approvals({ call, ann }, earlier_question) {
  const approve = async (text) => {
    const { id } = await find(ann, text);
    await ann.expect({ type: "react", room: "ops", id, emoji: "👍", on: true });
    return id;
  };
  await approve("@ann Restart db2?");
  assert.match(await call("wait", { id: earlier_question }), /^-- Approved by ann/);

  const asking = call("ask", { room: "ops", question: "Enlarge the pool?", to: ["ann"] });
  const [answer, question] = await Promise.all([asking, approve("@ann Enlarge the pool?")]);
  assert.match(answer, /^-- Approved by ann/);
  const outcomes = (await history(ann)).filter((message) => message.text.startsWith("Approved by"));
  assert.deepEqual(outcomes.map((message) => message.reply_to), [earlier_question, question]);
}

async function read_log({ call }) {
  const [link] = (await call("search", { query: "has:file" })).match(/files\/[^)]+/);
  assert.equal(await call("read_file", { link }), "## ops · file of ann: pool.log\n    | 100 of 100\n");
}

const history = async (person) => (await person.expect({ type: "history", room: "ops" })).messages;
const find = (person, text) => until(text, async () => (await history(person)).find((message) => message.text.startsWith(text)));
const first_id = (text) => text.match(MESSAGE_ID)?.[0] ?? assert.fail(`there is no id in: ${text}`);

/** Numbers the ids in the order in which results show them, so that a replay can put its own ids into the requests. */
function id_placeholders() {
  const ids = new Set();
  return {
    learn: (text) => text.match(MESSAGE_ID)?.forEach((id) => ids.add(id)),
    replace: (text) => text.replace(MESSAGE_ID, (id) => `<id${[...ids].indexOf(id) + 1}>`),
    restore: (text) => text.replace(/<id(\d+)>/g, (_, number) => [...ids][number - 1]),
  };
}

/** The clients await each answer before their next request, so both lists have the same order. */
function interleave({ input, output }) {
  const answers = output.map((line) => `< ${line}\n`);
  const pairs = input.map((line) => `> ${line}\n${"id" in JSON.parse(line) ? answers.shift() : ""}`);
  return [...pairs, ...answers].join("");
}

/** Exchanges lines with a program from `bot_chat`'s `run`. `close` ends its input, and returns the lines that nobody read. */
export function converse(running) {
  const lines = createInterface({ input: running.child.stdout })[Symbol.asyncIterator]();
  return {
    write: (line) => running.child.stdin.write(`${line}\n`),
    read: async () => (await lines.next()).value ?? assert.fail(`the program has ended:\n${running.output}`),
    close: async () => {
      running.child.stdin.end();
      const rest = [];
      for await (const line of lines) rest.push(line);
      assert.equal((await running.gone)[0], 0, running.output);
      return rest;
    },
  };
}
