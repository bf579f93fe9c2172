// Each of three machines dies in turn, and then two at once, with all kinds of clients and the real waits.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { alertmanager } from "./clients/alertmanager.mjs";
import { first_visit_in_chromium, open_pages, unpromised_first_visit } from "./clients/browsers.mjs";
import { chat_send, chat_tail, curl, ssh, terminal_client, weechat } from "./clients/terminal.mjs";
import { machine_dies } from "./support/death.mjs";
import { assert_stored, Outage } from "./support/outage.mjs";
import { three_machines } from "./support/setup.mjs";
import { Table } from "./support/table.mjs";

const TERMINALS = [terminal_client, chat_send, chat_tail, ssh, weechat];
const FIRST_VISITS = { Chromium: first_visit_in_chromium, Firefox: unpromised_first_visit("Firefox") };

/** The browsers take turns. Together they saturate two slow cores, and the drill would measure its own load. */
const BROWSER_BY_MACHINE = { first: "Firefox", second: "Chromium", third: "Firefox" };

/** Alertmanager starts first, since a room gets only one push in 30 s. */
const everybody = (browser) => [
  alertmanager,
  ...open_pages(browser, { with_polling_reload: true }),
  ...TERMINALS,
  curl,
  FIRST_VISITS[browser],
];

/** With two machines gone, no time is promised. */
const TWO_GONE_LIMIT_S = 60;

const table = new Table();
let chat;

before(async () => (chat = await three_machines()));
after(() => table.save());

for (const [at, [which, browser]] of Object.entries(BROWSER_BY_MACHINE).entries()) {
  test(`the ${which} machine dies, people in ${browser} and terminals go on, and the owner is told once`, (t) =>
    machine_dies(t, chat, chat.machines[at], everybody(browser), table));
}

test("with two machines gone people keep writing, and what only those had returns with their disks", async (t) => {
  const { team, machines } = chat;
  const victims = machines.slice(0, 2);
  const last = machines[2];
  const outage = new Outage(chat, "two", victims, table);
  t.after(() => outage.close());
  const pages = [...open_pages("Chromium"), ...open_pages("Firefox")];
  await outage.prepare([...pages, ...TERMINALS, unpromised_first_visit("Chromium")]);

  // The last machine is cut off from the others just before they die, so that it lacks what they acknowledge.
  await last.cut_off_from(victims);
  const only_theirs = await outage.strike();
  await last.pass_all();
  await outage.clients_go_on(t, TWO_GONE_LIMIT_S);

  const pat = await team.connect("pat", last);
  assert.deepEqual(await pat.history(only_theirs.room), [], "the last machine lacks these messages");
  const only_its = { room: "alone", texts: ["Written while two were gone"] };
  await pat.join(only_its.room);
  await pat.send(only_its.room, only_its.texts[0]);
  pat.close();

  await Promise.all(victims.map((victim) => victim.boot()));
  await last.type("chat status --wait");
  for (const messages of [only_theirs, only_its]) await assert_stored(team, machines, messages);
});
