// One machine's disk works, but takes eight seconds for each sync.

import { test } from "node:test";

import { allow_slow_disk, slow_down, speed_up } from "./support/disk.mjs";
import { machine_falls_sick } from "./support/sickness.mjs";

test("people leave a machine whose disk is slow, and the owner is told", (t) =>
  machine_falls_sick(t, {
    fault: "slow disk (8 s for each sync)",
    prepare: allow_slow_disk,
    hurt: slow_down,
    heal: speed_up,
    alarm: "disk stalled",
  }));
