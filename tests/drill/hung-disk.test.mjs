// One machine's file system is frozen: each write waits, and none fails.

import { test } from "node:test";

import { freeze, thaw } from "./support/disk.mjs";
import { machine_falls_sick } from "./support/sickness.mjs";

test("people leave a machine whose disk hangs, and the owner is told", (t) =>
  machine_falls_sick(t, {
    fault: "hung disk",
    hurt: freeze,
    heal: thaw,
    alarm: "disk stalled",
  }));
