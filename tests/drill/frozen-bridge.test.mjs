// One bridge's process is stopped, while its kernel still accepts connections.

import { test } from "node:test";

import { machine_falls_sick } from "./support/sickness.mjs";

test("people leave a frozen bridge, and the owner is told", (t) =>
  machine_falls_sick(t, {
    fault: "frozen bridge",
    hurt: (machine) => machine.type("kill -STOP $(cat /run/chat-web.pid)"),
    heal: (machine) => machine.type("kill -CONT $(cat /run/chat-web.pid)"),
    alarm: "bridge down",
  }));
