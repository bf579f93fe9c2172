// One machine's file system turns read-only after an error.

import { test } from "node:test";

import { make_read_only } from "./support/disk.mjs";
import { machine_falls_sick } from "./support/sickness.mjs";

test("people leave a machine whose disk is read-only, and the owner is told", (t) =>
  machine_falls_sick(t, {
    fault: "read-only disk",
    hurt: make_read_only,
    alarm: "node cannot store",
  }));
