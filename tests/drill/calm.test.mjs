// The owner hears nothing while nothing is wrong. The waits are the real ones.

import { test } from "node:test";

import { assert_nothing_is_told, upgrade_in_turn } from "./support/maintenance.mjs";
import { three_machines } from "./support/setup.mjs";

test("a rolling restart and ten calm minutes tell the owner nothing", async () => {
  const { machines, team } = await three_machines();
  await upgrade_in_turn(machines);
  await assert_nothing_is_told(team, machines, 10);
});
