// The death and the return of one machine, and what the owner hears of both.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { assert_stored, Outage } from "./outage.mjs";
import { note, until } from "./processes.mjs";

export const OWNERS_LIMIT_S = 180;

export async function machine_dies(t, chat, victim, kinds, table) {
  const { team, machines, minute_ms } = chat;
  const outage = new Outage(chat, victim.name, [victim], table);
  t.after(async () => {
    await outage.close();
    if (!victim.is_running) await victim.boot();
  });
  const told_before = (await team.alarms(victim)).length;
  const pushed_before = team.pushes.length;
  const pushes = () => team.pushes.slice(pushed_before).filter(({ title }) => title.includes("alarms"));
  const is_pushed = (word) =>
    until(`the phone shows "${word}"`, () => pushes().some(({ body }) => body.includes(word)), 300_000);

  await outage.prepare(kinds);
  const acknowledged = await outage.strike();
  const owners = outage.time("the owner's phone names the machine", OWNERS_LIMIT_S, () => is_pushed("Alarm"));
  owners.catch(() => {});
  await outage.clients_go_on(t);
  await outage.close();
  await t.test("messages with two copies are kept", () =>
    assert_stored(team, outage.survivors, acknowledged),
  );
  await t.test("the owner is told in time", () => owners);

  await victim.boot();
  note(`${victim.name} is back`);
  await assert_stored(team, machines, acknowledged);
  await is_pushed("Over");
  // By now, the other two nodes would have taken their turns, which are a quarter of a minute apart.
  await sleep(0.6 * minute_ms);
  const messages = (await team.alarms(victim)).slice(told_before).map(({ text }) => text);
  for (const texts of [messages, pushes().map(({ body }) => body)]) {
    const about = (text) => [/Alarm|Over/.exec(text)?.[0], text.includes(victim.name)];
    const expected = ["Alarm", "Over"].map((word) => [word, true]);
    assert.deepEqual(texts.map(about), expected, `one alarm, and its end:\n${texts.join("\n\n")}`);
  }
  const headings = messages.join("\n").match(/^\W*(Alarm|Over):.*/gm);
  for (const { name } of outage.survivors) assert.ok(!headings.join().includes(name), headings.join("\n"));
}
