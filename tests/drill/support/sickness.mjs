// The first machine falls sick, but still answers. Its people must go on elsewhere, and the owner must learn the truth.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { OWNERS_LIMIT_S } from "./death.mjs";
import { Office, WRITES_AGAIN_LIMIT_S } from "./office.mjs";
import { note, until } from "./processes.mjs";
import { three_machines } from "./setup.mjs";
import { FaultTimes } from "./table.mjs";

/** Within this time after the first alarm, each node has had its turn to tell another one. */
const ALL_TURNS_MS = 45_000;
/** Longer than the clients' longest pause between two looks for a fitter machine. */
const RECOVERED_MS = 20_000;

/**
 * `prepare`, `hurt` and `heal` get a machine, and `hurt` also the other two. `alarm` is the title of the alarm that the
 * owner must get about the machine; `also_true` lists those that may come with it.
 */
export async function machine_falls_sick(t, { fault, prepare, hurt, heal, alarm, also_true = [] }) {
  const chat = await three_machines({ prepare });
  const { team } = chat;
  const [victim, ...others] = chat.machines;
  const office = await Office.open(t, chat);
  const pushed = () => team.pushes.flatMap(({ body }) => alarms_in(body));
  const is_about_victim = ({ subject }) => [victim.name, victim.own_name].includes(subject);

  const times = new FaultTimes(fault);
  await hurt(victim, others);
  note(`${victim.name}: ${fault}`);
  const is_told = () => pushed().some((told) => told.title === alarm && is_about_victim(told));
  const owner = times.measure("owner", () => until(`the phone shows "${alarm}"`, is_told, 240_000));
  await clients_write_again(t, office, times);

  await t.test("people have left the machine, and move no further", async () => {
    for (const { machine } of await office.connections()) assert.notEqual(machine, victim.name);
    await office.stays_connected_during(() => owner.then(() => sleep(ALL_TURNS_MS)));
  });
  await t.test("the owner is told in time", async () => (await owner).assert_within(OWNERS_LIMIT_S));
  if (heal) {
    await heal(victim);
    await t.test("the machine recovers, and nobody moves back", () =>
      office.stays_connected_during(async () => {
        await victim.recovers();
        await sleep(RECOVERED_MS);
      }),
    );
  }
  await t.test("no message is lost or doubled", () => office.assert_each_message_once());
  await t.test("all alarms are true", async () => {
    for (const { body } of team.pushes) note(`the phone has shown: ${body}`);
    const stored = (await team.alarms(others[0])).flatMap(({ text }) => alarms_in(text));
    const is_false = (told) => !is_about_victim(told) || ![alarm, ...also_true].includes(told.title);
    assert.deepEqual([...pushed(), ...stored].filter(is_false), []);
  });
}

/** Each client writes into the fault. The time runs until it talks with pat again. */
export async function clients_write_again(t, office, times) {
  const person = async (client) => {
    await office.write(client);
    await office.converse(client);
  };
  // Until a machine has noticed that it is isolated, it accepts messages that pat gets only when it is back.
  const script = async (client) => {
    for (let attempt = 0; attempt < WRITES_AGAIN_LIMIT_S; attempt++) {
      const text = await office.write(client);
      if (await client.talk.arrives(text, 1000).catch(() => false)) return;
    }
    assert.fail("no message has reached pat");
  };
  const results = await Promise.all(
    office.clients.map((client) =>
      times.measure(client.talk.room, () => (client.shown ? person : script)(client)),
    ),
  );
  await office.save_screens("after-the-fault");
  for (const [at, { talk }] of office.clients.entries())
    await t.test(`the ${talk.room} writes again in time`, () =>
      results[at].assert_within(WRITES_AGAIN_LIMIT_S),
    );
}

/** Returns the alarms that a message or a notification announces. */
function alarms_in(text) {
  const headings = text.replace(/[*`]/g, "").matchAll(/Alarm: ([^:\n]+): (\S*)/g);
  return [...headings].map(([, title, subject]) => ({ title, subject }));
}
