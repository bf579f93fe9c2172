// Runs the bots of docs/BOTS.md as they stand there, with Slack's own libraries, while a node dies and the bridge restarts.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";

import { bot_chat } from "./support/bot-chat.mjs";
import { program, root, target, until } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

/** A library starts, or reconnects, within this time on a busy machine. */
const BOT_MS = 60_000;

/** Returns the code in the manual's section with this heading. */
function code_of(heading) {
  const section = readFileSync(`${root}/docs/BOTS.md`, "utf8").split(`\n## ${heading}\n`)[1];
  return section.match(/```\w+\n(.*?)```/s)[1];
}

/** Starts a bot at the bridge of the first node. Ann writes at the second node. */
async function chat_with_bot(on_end, command, heading) {
  const { nodes, bridges, ann, run } = await bot_chat(on_end, { rate: 5 });
  const bot = run([...command, code_of(heading)], {
    SLACK_API_URL: `http://${bridges[0].listen}/api/`,
    NODE_PATH: `${root}/web/node_modules`,
    PATH: `${dirname(program("chat"))}:${process.env.PATH}`,
  });
  /** Waits until `find` returns something for the messages of a room. */
  const wait_for = (what, find, room = "ops") =>
    until(what, async () => find((await ann.expect({ type: "history", room })).messages), BOT_MS).catch((error) => {
      throw new Error(`${error.message}\n${bot.output}`);
    });
  return { n1: nodes[0], bridge: bridges[0], ann, wait_for };
}

/** Mentions the bot, and returns a function that waits for its reaction, its edited answer and its file. */
async function mention({ ann, wait_for }, text) {
  const { id } = await ann.send(`@robot ${text}`);
  return async () => {
    const replies = (messages) => messages.filter((each) => each.reply_to === id);
    const is_done = (messages) => replies(messages)[0]?.text === "**Deployed** for @ann" && messages;
    const messages = await wait_for(`the answer to "${text}"`, is_done);
    assert.deepEqual(messages.find((each) => each.id === id).reactions, { "👀": ["robot"] });
    const [, url] = replies(messages).at(-1).text.match(/^\[deploy\.log]\((.*)\)$/);
    assert.equal(await (await fetch(url)).text(), "all done\n");
  };
}

/** `end` is how the bridge ends: `kill` or `stop`. */
async function answers_through_failures(chat, end) {
  await (await mention(chat, "at the start"))();
  await chat.n1.kill();
  await (await mention(chat, "after a node's death"))();
  await chat.bridge[end]();
  const answered = await mention(chat, "while the bridge is down");
  await chat.bridge.start();
  await answered();
}

test.describe("the manual's bots", () => {
  test("Bolt for Python answers mentions through a node's death and a bridge's restart, and a direct message", async ({ on_end }) => {
    const chat = await chat_with_bot(on_end, [`${target}/python/bin/python`, "-c"], "With Bolt for Python");
    // This library notices a killed bridge only after a minute.
    await answers_through_failures(chat, "stop");
    await chat.ann.send("help", "@robot");
    await chat.wait_for("the direct answer", (messages) => messages.at(-1).text === "Mention me in a room", "@robot");
  });

  test("Bolt for JavaScript answers mentions through a node's death and a bridge's restart", async ({ on_end }) => {
    await answers_through_failures(await chat_with_bot(on_end, [process.execPath, "-e"], "With Bolt for JavaScript"), "kill");
  });

  test("the shell's bot answers in a thread", async ({ on_end }) => {
    const { ann, wait_for } = await chat_with_bot(on_end, ["bash", "-c"], "In the shell");
    // Nothing tells when it has begun to read.
    const asking = setInterval(() => ann.send("!uptime"), 1000);
    const answered = wait_for("the answer", (messages) => messages.find((each) => each.reply_to));
    assert.match((await answered.finally(() => clearInterval(asking))).text, /load average/);
  });
});
