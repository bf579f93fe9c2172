// Three machines that were set up with version 0.3.0, in which only the first has a bridge, are upgraded in turn.

import { test } from "node:test";

import { assert_nothing_is_told, upgrade_in_turn } from "./support/maintenance.mjs";
import { until } from "./support/processes.mjs";
import { installed_machines, start_first } from "./support/setup.mjs";

const skip = !process.env.CHAT_PREVIOUS && "CHAT_PREVIOUS names no program of version 0.3.0";

test("a rolling upgrade tells the owner nothing, but a death afterwards does", { skip }, async () => {
  const { machines } = await installed_machines({ version: "previous" });
  const [first, ...others] = machines;
  const team = await start_first(first, {});
  for (const machine of others) {
    await machine.type("cat >/etc/chat/secret", { input: await first.type("cat /etc/chat/secret") });
    await machine.configure({ node: { team: "Acme", listen: "0.0.0.0:9001", join: first.address } });
    await machine.type("systemctl enable --now chat-node && chat status --wait");
  }
  await upgrade_in_turn(machines);
  // A planned stop has two minutes' grace, and an alarm lasts a minute before it is told.
  await assert_nothing_is_told(team, machines, 4);

  await others[0].go_silent();
  await until(
    "the owner is told",
    () => team.pushes.some(({ body }) => body.includes(others[0].name)),
    180_000,
  );
});
