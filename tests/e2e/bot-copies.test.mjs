// Two copies of a Bolt bot, at two bridges, get 200 commands while each bot, bridge and node restarts.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { bot_chat } from "./support/bot-chat.mjs";
import { target, until } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

const COMMANDS = 200;
const BOT_MS = 90_000;

/** It confirms an event after running it, and never confirms the `message` that comes with each mention. */
const BOT = `
import os
from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler

app = App(process_before_response=True)

@app.event("app_mention")
def deploy(event, body):
    os.write(1, f"RUN {event['text'].split()[-1]} {body['event_id']};".encode())

SocketModeHandler(app, ping_interval=3).start()
`;

/** Returns the runs, each as its command's number and its event's id. `end` is `stop` or `kill`. */
async function runs_through_restarts(on_end, end) {
  const { nodes, bridges, ann, client, run } = await bot_chat(on_end);
  ann.close();
  const started = [];
  const bots = [];
  const start_bot = async (at) => {
    started.push((bots[at] = run([`${target}/python/bin/python`, "-u", "-c", BOT], { SLACK_API_URL: `http://${bridges[at].listen}/api/` })));
    await until("the bot connects", () => bots[at].output.includes("Bolt app is running"), BOT_MS);
  };
  const runs = () => started.flatMap((bot) => [...bot.output.matchAll(/RUN (\d+) (\w+);/g)].map((match) => match.slice(1)));
  let sent = 0;
  const send = async (count, node, on_halfway) => {
    const writer = await client(node, { name: `writer${sent}` });
    let restart;
    for (let number = 0; number < count; number++) {
      await writer.send(`@robot deploy ${++sent}`);
      if (number === count / 2) restart = on_halfway?.();
      await sleep(50);
    }
    writer.close();
    await restart;
    await until(`${sent} commands have run`, () => new Set(runs().map(([number]) => number)).size === sent, BOT_MS);
  };
  for (const at of [0, 1]) await start_bot(at);
  await send(20, nodes[0]);
  for (const at of [0, 1]) {
    // A bot that is stopped between running and confirming has crashed, so a clean restart begins while it is idle.
    const restart = () => bots[at][end]().then(() => start_bot(at));
    if (end === "kill") await send(30, nodes[at], restart);
    else await sleep(2000).then(() => Promise.all([restart(), send(30, nodes[at])]));
  }
  for (const servers of [bridges, nodes])
    for (const at of [0, 1]) await send(30, nodes[1 - at], () => servers[at][end]().then(servers[at].start));
  assert.equal(sent, COMMANDS);
  console.log(`${runs().length} runs; by each process: ${started.map((bot) => bot.output.split("RUN ").length - 1)}`);
  return runs();
}

test.describe("two copies of a bot", () => {
  test("each command runs once through clean restarts", async ({ on_end }) => {
    assert.equal((await runs_through_restarts(on_end, "stop")).length, COMMANDS);
  });

  test("no command is lost in crashes, and a repeated one has the same id", async ({ on_end }) => {
    assert.equal(new Set((await runs_through_restarts(on_end, "kill")).map(([, id]) => id)).size, COMMANDS);
  });
});
