// An app that sends too much, and one that streams its answer to IRC and telnet.

import assert from "node:assert/strict";

import { bot_chat } from "./support/bot-chat.mjs";
import { count, program, until } from "./support/programs.mjs";
import { QUICK, test } from "./support/test.mjs";

test("a storm of alerts passes, and beyond it the app gets 429 at every bridge and is reported", async ({ on_end }) => {
  const { space, bridges, token, post, run } = await bot_chat(on_end, { rate: 1 });
  const alert = (number) => {
    const alerts = [{ status: "firing", labels: { alertname: `Down${number}` }, startsAt: "2026-03-01T10:00:00Z" }];
    return post(bridges[0], `/hook/${token}`, { status: "firing", groupKey: `${number}`, alerts });
  };
  /** Returns how many requests pass before the first 429. */
  const passing = async (send) => {
    for (let passed = 0; passed < 1000; passed++) {
      const response = await send(passed);
      const text = await response.text();
      if (response.status === 429 && Number(response.headers.get("retry-after")) >= 1) return passed;
      assert.equal(response.status, 200, text);
    }
    assert.fail("nothing was rejected");
  };
  assert.ok((await passing(alert)) >= 200);
  await until("the operator is told", async () => {
    const doctor = run([program("chat"), "doctor", "--data", `${space.folder}/n0`]);
    await doctor.gone;
    assert.match(doctor.output, /the app robot has hit its rate limit/);
    return true;
  }, 60_000);
  for (const path of ["/api/chat.postMessage", "/send"])
    assert.ok((await passing(() => post(bridges[1], path, { channel: "ops", room: "ops", text: "more" }))) < 200, path);
});

test("IRC and telnet show a streamed answer once", QUICK, async ({ on_end }) => {
  const { nodes, bridges, post, run } = await bot_chat(on_end);
  const [irc, telnet] = [bridges[0].irc, nodes[0].listen].map((address) => run(["nc", ...address.split(":")]));
  irc.child.stdin.write("NICK bob\r\nUSER bob 0 * :Bob\r\nJOIN #ops\r\n");
  telnet.child.stdin.write("carol\n/join ops\nI am in\n");
  await until("both have joined", () => /366 bob #ops/.test(irc.output) && telnet.output.includes("I am in"));
  const call = async (method, fields) => (await post(bridges[0], `/api/${method}`, { channel: "ops", ...fields })).json();
  const { ts } = await call("chat.postMessage", { text: "thinking" });
  const steps = [];
  while (steps.push(`Step ${steps.length + 1}: compare the logs.`) <= 30) await call("chat.update", { ts, text: steps.join("\n") });
  for (const client of [irc, telnet]) {
    await until("the answer comes", () => client.output.includes("Step 30:"));
    assert.equal(count(client.output, "Step "), 30);
  }
});

test("piped text and a command that has to be split mention no bot, and say so", QUICK, async ({ on_end }) => {
  const { nodes, ann, run } = await bot_chat(on_end);
  const script = run([program("chat"), "send", "--node", nodes[1].listen, "--name", "ci", "ops", "-"]);
  script.child.stdin.end("@ann explain @robot deploy\n");
  await script.gone;
  assert.match(script.output, /mentions no bot/);
  assert.equal((await ann.expect({ type: "history", room: "ops" })).messages.at(-1).text, "@ann explain ＠robot deploy");

  // The bot would miss the end of this command.
  const command = `@robot deploy ${"host ".repeat(900)}--dry-run`;
  const long_script = run([program("chat"), "send", "--node", nodes[1].listen, "--name", "cd", "ops", command]);
  await long_script.gone;
  assert.match(long_script.output, /split into several messages mentions no bot/);
  assert.match((await ann.expect({ type: "history", room: "ops" })).messages.at(-2).text, /^＠robot deploy/);
});
