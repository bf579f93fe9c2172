// People reach all three machines, but the first reaches neither of the others.

import { test } from "node:test";

import { machine_falls_sick } from "./support/sickness.mjs";

test("people leave an isolated machine, and the owner is told", (t) =>
  machine_falls_sick(t, {
    fault: "isolated machine",
    hurt: (machine, others) => machine.cut_off_from(others),
    heal: (machine) => machine.pass_all(),
    alarm: "node cut off",
    // To the other two, the machine looks dead.
    also_true: ["node down", "bridge down"],
  }));
