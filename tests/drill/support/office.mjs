// One open browser tab, one open terminal and a script. They begin on the first machine, and talk with pat on the last
// one.
//
// Each client has `write`. The open ones also have `shown`, which returns their screen, and `connection`, which returns
// the name of their machine and an id that changes with each new connection.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { watched_page } from "../clients/browsers.mjs";
import { watched_script, watched_terminal } from "../clients/terminal.mjs";
import { Conversation } from "./conversation.mjs";
import { LOGS, note, until } from "./processes.mjs";

export const WRITES_AGAIN_LIMIT_S = 20;

/** The pause between two rounds of messages while the office keeps talking. */
const TALK_PAUSE_MS = 10_000;

export class Office {
  clients = [];
  #lines = 0;

  /** Closes port 9001 between the machines, as the manual advises. So no bridge can move in place of its clients. */
  static async open(t, { team, machines }) {
    for (const machine of machines) await machine.close_client_port();
    const office = new Office();
    for (const [room, start] of Object.entries({
      page: watched_page,
      terminal: watched_terminal,
      script: watched_script,
    })) {
      const talk = await Conversation.open(team, machines.at(-1), room);
      office[room] = { talk, ...(await start(talk, machines)) };
      office.clients.push(office[room]);
    }
    t.after(() => Promise.all(office.clients.map((client) => client.close?.())));
    for (const { machine } of await office.connections()) assert.equal(machine, machines[0].name);
    note(`the office is on ${machines[0].name}`);
    return office;
  }

  get open_clients() {
    return [this.page, this.terminal];
  }

  connections() {
    const find = ({ talk, connection }) => until(`the ${talk.room} is connected`, connection, 30_000);
    return Promise.all(this.open_clients.map(find));
  }

  /** Lets the client write a new line, and returns its text. */
  async write(client) {
    const text = client.talk.expect(`Line ${++this.#lines}`);
    await client.write(text);
    return text;
  }

  /** Ends when an open client has shown a new message of pat, and pat has its reply. */
  async converse(client) {
    const text = await client.talk.say(`Line ${++this.#lines}`);
    await until(`the ${client.talk.room} shows "${text}"`, async () => (await client.shown()).includes(text));
    await client.talk.arrives(await this.write(client));
  }

  /** Lets all clients talk until `work` has ended, and checks that the open ones keep their connections. */
  async stays_connected_during(work) {
    const before = await this.connections();
    let is_done = false;
    const working = work().finally(() => (is_done = true));
    const talk = async () => {
      while (!is_done) {
        await Promise.all(this.open_clients.map((client) => this.converse(client)));
        await this.script.talk.arrives(await this.write(this.script));
        await Promise.race([working, sleep(TALK_PAUSE_MS)]);
      }
    };
    await Promise.all([working, talk()]);
    assert.deepEqual(await this.connections(), before, "nobody has reconnected");
  }

  async assert_each_message_once() {
    for (const { talk } of this.clients)
      await until("pat has each message once", () => talk.assert_each_once().then(() => true), 60_000, 1000);
  }

  async save_screens(name) {
    await this.page.screenshot(`${LOGS}/${name}.png`);
    writeFileSync(`${LOGS}/${name}.txt`, this.terminal.shown());
  }
}
