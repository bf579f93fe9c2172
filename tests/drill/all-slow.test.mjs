// All three disks take eight seconds for each sync, as on shared storage. No machine is better than another.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { allow_slow_disk, slow_down, speed_up } from "./support/disk.mjs";
import { Office } from "./support/office.mjs";
import { until } from "./support/processes.mjs";
import { three_machines } from "./support/setup.mjs";

const ROUNDS = 6;
const ROUND_MS = 15_000;

test("while all machines are equally slow, people stay connected, are told why they wait, and lose nothing", async (t) => {
  const chat = await three_machines({ prepare: allow_slow_disk });
  const office = await Office.open(t, chat);
  const before = await office.connections();

  await Promise.all(chat.machines.map(slow_down));
  for (let round = 1; round <= ROUNDS; round++) {
    for (const client of office.open_clients) await office.write(client);
    await sleep(ROUND_MS);
    await office.save_screens("slow");
    assert.deepEqual(await office.connections(), before, `nobody has reconnected in round ${round}`);
    assert.equal(await office.page.state(), "not_saving");
  }
  const status = await chat.machines[0].try("chat status");
  assert.equal(status.code, 1, status.stdout);

  await Promise.all(chat.machines.map(speed_up));
  await office.assert_each_message_once();
  for (const machine of chat.machines) await machine.recovers();
  assert.deepEqual(await office.connections(), before, "nobody has reconnected while the machines recovered");
  await until("the web app's dot is green", async () => (await office.page.state()) === "online");
});
