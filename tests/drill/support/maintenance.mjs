// Planned work on the machines, of which the owner must hear nothing.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { note } from "./processes.mjs";

/** Follows "Upgrade" in docs/OPERATING.md. The package's script restarts the services. */
export async function upgrade_in_turn(machines) {
  for (const machine of machines) {
    const node_process = () => machine.type("cat /run/chat-node.pid");
    const before = await node_process();
    await machine.type(
      "chat backup ~/chat-before-upgrade && /srv/machine/install current && chat status --wait",
    );
    assert.notEqual(await node_process(), before);
    note(`${machine.name} has restarted with the current version`);
  }
}

export async function assert_nothing_is_told(team, machines, minutes) {
  await sleep(minutes * 60_000);
  for (const machine of machines) {
    assert.deepEqual(await team.alarms(machine), []);
    await machine.type("chat status");
  }
  assert.deepEqual(team.pushes, []);
  note(`nothing was told in ${minutes} minutes`);
}
