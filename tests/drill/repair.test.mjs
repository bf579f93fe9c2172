// Follows docs/BACKUP.md with an open browser tab and an open terminal: the volumes are missing, a disk is damaged, and
// at last all machines are lost. Nobody signs in again.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Machine } from "./support/machine.mjs";
import { SHARED_NAME } from "./support/network.mjs";
import { Office } from "./support/office.mjs";
import { note, run, until } from "./support/processes.mjs";
import { install, three_machines } from "./support/setup.mjs";

const DATA = "/var/lib/chat/data";

test("the chat is repaired by the manual, and its clients keep and show what they have", async (t) => {
  const chat = await three_machines();
  const office = await Office.open(t, chat);
  const converse = async (machine) => {
    for (const { talk } of office.clients)
      await until("pat is back", () => talk.reconnect(chat.team, machine).then(() => true));
    await Promise.all(office.open_clients.map((client) => office.converse(client)));
  };
  await converse();
  await until("the terminal has its offline copy", () =>
    run(["grep", "-rl", "Before in terminal", "/run/drill/tim"]),
  );

  await volumes_are_missing(chat, office);
  await converse();
  await disk_is_damaged(chat.machines[0]);
  await converse();
  await office.assert_each_message_once();

  await chat.machines[1].type("chat backup --stdout | cat >/srv/backup");
  const own = await Promise.all(office.open_clients.map((client) => office.write(client)));
  for (const [at, { talk }] of office.open_clients.entries()) await talk.arrives(own[at]);
  const machine = await all_are_lost(chat);
  await until("the terminal warns", () => office.terminal.shown().includes("lacks 1: /lost"));
  await office.save_screens("unconfirmed");
  await machine.type("chat machine forget all --yes");
  for (const [at, client] of office.open_clients.entries()) {
    const is_gone = async () => !(await client.shown()).includes(own[at]);
    await until(`the ${client.talk.room} shows the server's state`, is_gone, 180_000, 1000);
  }
  await office.save_screens("restored");
  for (const client of office.open_clients) await client.write("/lost resend");
  await converse(machine);
  await office.assert_each_message_once();
  note("the lost messages are sent again");
});

async function volumes_are_missing({ machines }, office) {
  const on_all = (line) => Promise.all(machines.map((machine) => machine.type(line)));
  await on_all("systemctl stop chat-node");
  await on_all(`mv ${DATA} ${DATA}.unmounted && systemctl start chat-node`);
  for (const machine of machines) {
    const names_folder = async () => (await machine.try("chat doctor")).stdout.includes(`${DATA} is empty`);
    await until(`chat doctor on ${machine.name} names the folder`, names_folder, 120_000, 1000);
    const status = ["curl", "-so", "/dev/null", "-w", "%{http_code}", `https://${machine.own_name}/ready`];
    assert.equal(await run(status), "503");
  }
  await office.terminal.restart_offline();
  for (const { talk, shown } of office.open_clients)
    await until(`the ${talk.room} is readable`, async () =>
      (await shown()).includes(`Before in ${talk.room}`),
    );
  await office.save_screens("without-volumes");
  await on_all(`systemctl stop chat-node && rm -r ${DATA} && mv ${DATA}.unmounted ${DATA}`);
  await on_all("systemctl start chat-node");
  note("the volumes are back");
}

/** The first machine has no `join`, and must not begin a new chat. */
async function disk_is_damaged(machine) {
  await machine.type(`systemctl stop chat-node && truncate --size 5000 ${DATA}/log.sqlite3`);
  assert.match((await machine.try("systemctl start chat-node")).stderr, /the log is damaged/);
  await machine.type(`mv ${DATA} ${DATA}.damaged && systemctl start chat-node && chat status --wait`);
  note(`${machine.name} has fetched everything`);
}

/** The new machine takes over the first one's address. */
async function all_are_lost({ dns, machines }) {
  for (const machine of machines) await machine.go_silent();
  await machines[0].unplug();
  const machine = new Machine("dogwood", machines[0].address);
  await install(machine, "current", dns);
  const said = await machine.type("cat /srv/backup | chat restore --stdin 2>&1");
  assert.match(said, /is from \d{4}-.* 6 members/);
  await machine.type("sed -i '/^join = /d' /etc/chat/config.toml");
  for (const name of [SHARED_NAME, machines[1].own_name]) await dns.set(name, [machine.address]);
  await machine.type("systemctl enable --now chat-node chat-web");
  await until("the new machine has a certificate", () => machine.certificate());
  note("the backup is restored");
  return machine;
}
