// The short drill: one of three machines dies. Only the waits of alarms are shortened.

import { test } from "node:test";

import { first_visit_in_chromium, open_pages } from "./clients/browsers.mjs";
import { chat_send, chat_tail, terminal_client } from "./clients/terminal.mjs";
import { machine_dies } from "./support/death.mjs";
import { three_machines } from "./support/setup.mjs";
import { Table } from "./support/table.mjs";

test("the first machine dies, people in Chromium and terminals go on, and the owner is told", async (t) => {
  const chat = await three_machines({ minute_ms: 10_000 });
  const table = new Table();
  t.after(() => table.save());
  const kinds = [...open_pages("Chromium"), first_visit_in_chromium, terminal_client, chat_send, chat_tail];
  await machine_dies(t, chat, chat.machines[0], kinds, table);
});
