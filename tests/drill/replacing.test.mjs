// Follows "A machine is lost" in docs/BACKUP.md three times, until none of the first machines is left.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { Machine } from "./support/machine.mjs";
import { SHARED_NAME } from "./support/network.mjs";
import { Office } from "./support/office.mjs";
import { note, run, until } from "./support/processes.mjs";
import { add, install, three_machines } from "./support/setup.mjs";

const ROOM = "runbooks";

/** At this rate, the files take half a minute, which is far longer than the messages and the accounts. */
const RATE = "2mbit";
const FILES = Array.from({ length: 4 }, () => randomBytes(1_000_000).toString("hex"));

test("three machines are replaced one after another over a slow link, and nothing is lost", async (t) => {
  // The manual has the operator wait for the TTL. This one is over while the next machine fills.
  const chat = await three_machines({ dns_ttl_s: 20 });
  const { dns, team } = chat;
  const machines = [...chat.machines];
  const addresses = () => machines.map(({ address }) => address);
  const update_records = () => dns.set(SHARED_NAME, addresses(), { in_any_order: true });
  await fill(team, machines[0]);
  await machines[0].type("chat status --wait");
  const before = await everything(team, machines[0]);
  const office = await Office.open(t, chat);

  for (const [at, name] of ["dogwood", "elm", "fir"].entries()) {
    const lost = machines.shift();
    await lost.go_silent();
    const machine = new Machine(name, `10.0.0.${at + 4}`);
    await update_records();
    await install(machine, "current", dns);
    await machine.slow_down(RATE);
    await until(`${lost.name} is missed`, async () => (await machines[0].try("chat status")).code !== 0);
    await machines[0].type(`chat machine forget ${lost.name} --yes`);
    await add(machine, machines[0]);
    assert.equal(
      await stored_files(machine),
      await stored_files(machines[0]),
      `${name} has all files at once`,
    );
    machines.push(machine);
    chat.machines.push(machine);
    await update_records();
    for (const { talk } of office.clients) await talk.reconnect(team, machine);
    await Promise.all(office.open_clients.map((client) => office.converse(client)));
    note(`${name} has replaced ${lost.name}`);
  }

  for (const machine of machines) assert.deepEqual(await everything(team, machine), before);
  await office.assert_each_message_once();
});

const curl_at = ({ address }, token, ...words) => [
  "curl",
  "-fsS",
  "--resolve",
  `${SHARED_NAME}:443:${address}`,
  "-H",
  `Authorization: Bearer ${token}`,
  ...words,
];

const stored_files = (machine) => machine.type("find /var/lib/chat/data/files -type f -size +1M | wc -l");

async function fill(team, machine) {
  const sue = await team.connect("sue", machine);
  await sue.join(ROOM);
  const { id } = await sue.send(ROOM, "Promote db2 first.");
  for (let number = 1; number <= 10; number++) await sue.send(ROOM, `Step ${number}`);
  await sue.ask({ type: "react", room: ROOM, id, emoji: "📌", on: true });
  await sue.ask({ type: "save", id });
  await sue.ask({ type: "preferences", room: ROOM, favourite: true });
  await sue.ask({ type: "notify", room: ROOM, level: "all" });
  await sue.ask({ type: "notify", quiet: "22:00-07:00", zone: "Europe/Berlin" });
  for (const [at, input] of FILES.entries()) {
    const url = `https://${SHARED_NAME}/files/dump-${at}.txt?room=${ROOM}&send=true`;
    await run(curl_at(machine, sue.token, "-X", "PUT", "--data-binary", "@-", url), { input });
  }
  sue.close();
  await machine.type(`chat room retention ${ROOM} 365 --yes`);
}

/** Returns the room's messages, files and pins, sue's saved messages and settings, and the retention. */
async function everything(team, machine) {
  const sue = await team.connect("sue", machine);
  const messages = (await sue.history(ROOM)).map(({ id, text }) => ({ id, text }));
  const paths = messages.flatMap(({ text }) => /files\/[^\s)]+/.exec(text) ?? []);
  assert.equal(paths.length, FILES.length);
  for (const [at, path] of paths.entries()) {
    const file = await run(curl_at(machine, sue.token, `https://${SHARED_NAME}/${path}`));
    assert.ok(file === FILES[at], `${machine.name} has ${path}`);
  }
  const state = { messages, retention: await machine.type(`chat room retention ${ROOM}`) };
  for (const request of [
    { type: "pins", room: ROOM },
    { type: "saved" },
    { type: "preferences" },
    { type: "notify" },
  ])
    state[request.type] = await sue.ask(request);
  sue.close();
  assert.deepEqual([state.pins.messages.length, state.saved.entries.length], [1, 1]);
  return state;
}
