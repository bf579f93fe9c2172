// Three machines that were set up with the previous version are upgraded in turn, while people talk.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { assert_nothing_is_told, upgrade_in_turn } from "./support/maintenance.mjs";
import { Office } from "./support/office.mjs";
import { until } from "./support/processes.mjs";
import { three_machines } from "./support/setup.mjs";

assert.ok(process.env.CHAT_PREVIOUS, "CHAT_PREVIOUS names no program of the previous version");

/** The operator's pause between two machines. An unused tab reloads itself in this time, to get the new version. */
const PAUSE_MS = 15_000;

test("a rolling upgrade makes nobody flap and tells the owner nothing, but a death afterwards does", async (t) => {
  const chat = await three_machines({ version: "previous" });
  const { team, machines } = chat;
  const office = await Office.open(t, chat);
  for (const { talk } of office.open_clients) await talk.pin("Before");
  for (const machine of machines) {
    const before = await office.connections();
    await upgrade_in_turn([machine]);
    await sleep(PAUSE_MS);
    for (const [at, { id }] of (await office.connections()).entries())
      if (before[at].machine !== machine.name)
        assert.equal(id, before[at].id, "a client elsewhere keeps its connection");
    // pat's own connections end with the last machine.
    for (const { talk } of office.clients) await talk.reconnect(team);
    for (const client of office.open_clients) await office.converse(client);
  }
  // A planned stop has two minutes' grace, and an alarm lasts a minute before it is told.
  await office.stays_connected_during(() => assert_nothing_is_told(team, machines, 4));
  await office.assert_each_message_once();

  await machines[1].go_silent();
  await until(
    "the owner is told",
    () => team.pushes.some(({ body }) => body.includes(machines[1].name)),
    180_000,
  );
  for (const machine of [machines[0], machines[2]]) await machine.go_silent();
  office.terminal.restart_offline();
  await office.page.reload();
  for (const { talk, write, shown, whole_screen } of office.open_clients) {
    await until(`the ${talk.room} shows its offline copy`, async () => (await shown()).includes("Line"));
    await write("/pins");
    await until(`the ${talk.room} has the pin from before the upgrade`, async () =>
      (await whole_screen()).includes("Before"),
    );
  }
});
