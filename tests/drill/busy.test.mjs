// Heavy work that is no fault: a large import, a backup, and a new machine that copies everything.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";

import { assert_nothing_is_told } from "./support/maintenance.mjs";
import { Office } from "./support/office.mjs";
import { folder, note, until } from "./support/processes.mjs";
import { add_fourth_machine, three_machines } from "./support/setup.mjs";

const DAYS = 100;
const MESSAGES_A_DAY = 1000;
const DEADLINE_MS = 600_000;

test("an import, a backup and a joining node raise no alarm, and move nobody", async (t) => {
  const chat = await three_machines();
  const { team, machines } = chat;
  const last_text = write_slack_export("packages/export");
  const office = await Office.open(t, chat);
  const unfit = [];
  for (const machine of machines) {
    const pat = await team.connect("pat", machine);
    await pat.watch_fitness((state) => state === "fit" || unfit.push(`${machine.name}: ${state}`));
  }
  const has_history = async (machine) => {
    const pat = await team.connect("pat", machine);
    return (await pat.history("archive").finally(pat.close)).at(-1)?.text === last_text;
  };

  await office.stays_connected_during(async () => {
    await machines[0].type("chat import slack /srv/export", { deadline_ms: DEADLINE_MS });
    note(`${DAYS * MESSAGES_A_DAY} messages are imported`);
    await machines[0].type("chat backup ~/backup", { deadline_ms: DEADLINE_MS });
    note("the backup is written");
    const all = [...machines, await add_fourth_machine(chat)];
    for (const machine of all)
      await until(`${machine.name} has the history`, () => has_history(machine), DEADLINE_MS, 2000);
    note("four machines have the history");
    await assert_nothing_is_told(team, all, 2);
  });
  assert.deepEqual(unfit, []);
  await office.assert_each_message_once();
});

/** Returns the text of the last message. */
function write_slack_export(name) {
  const save = (file, value) => writeFileSync(`${folder(name)}/${file}.json`, JSON.stringify(value));
  const text = (day, at) =>
    `Report ${at} of day ${day}: the deployment has finished, and all checks have passed`;
  folder(`${name}/archive`);
  save("users", [{ id: "U1", name: "walter" }]);
  save("channels", [{ id: "C1", name: "archive", members: ["U1"] }]);
  for (let day = 1; day <= DAYS; day++) {
    const date = new Date(Date.UTC(2024, 0, day));
    const message = (_, at) => ({
      type: "message",
      user: "U1",
      text: text(day, at + 1),
      ts: `${date / 1000 + at}.000100`,
    });
    save(`archive/${date.toISOString().slice(0, 10)}`, Array.from({ length: MESSAGES_A_DAY }, message));
  }
  return text(DAYS, MESSAGES_A_DAY);
}
