// All machines are well, but the name server answers nobody.

import { test } from "node:test";

import { assert_nothing_is_told } from "./support/maintenance.mjs";
import { Office, WRITES_AGAIN_LIMIT_S } from "./support/office.mjs";
import { three_machines } from "./support/setup.mjs";
import { clients_write_again } from "./support/sickness.mjs";
import { FaultTimes } from "./support/table.mjs";

test("without DNS, open clients and scripts go on, and the terminal still finds a machine", async (t) => {
  const chat = await three_machines();
  const office = await Office.open(t, chat);
  const { terminal, script } = office;

  chat.dns.go_silent();
  await clients_write_again(t, office, new FaultTimes("lost DNS"));
  await t.test("the terminal starts again", async () => {
    await terminal.restart();
    await office.converse(terminal);
  });
  await t.test("the owner is told nothing", () =>
    office.stays_connected_during(() => assert_nothing_is_told(chat.team, chat.machines, 2)),
  );
  // A browser tab cannot choose an address, so nothing is promised for it.
  await t.test("the terminal and scripts leave a machine that dies meanwhile", async () => {
    const times = new FaultTimes("lost DNS, and a dead machine");
    await chat.machines[0].go_silent();
    const results = await Promise.all([
      times.measure("terminal", () => office.converse(terminal)),
      times.measure("script", async () => script.talk.arrives(await office.write(script))),
    ]);
    for (const result of results) result.assert_within(WRITES_AGAIN_LIMIT_S);
  });
  await office.assert_each_message_once();
});
