// One outage: clients begin on the machines that will die, these go silent, and each client is timed until it works again.
//
// A kind of client has a `row` in the table, a `limit_s` (`null` if nothing is promised), and `start`, which returns
// `go_on`, which ends when the client works again, and perhaps what `clients_go_on` and `close` use.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { Conversation, STREAM_LEAD_MS } from "./conversation.mjs";
import { connections_to_bridges, SHARED_NAME } from "./network.mjs";
import { note, until } from "./processes.mjs";

/** The writer on the dying node stays below the limit of five messages a second. */
const WRITER_PAUSE_MS = 210;

export class Outage {
  #clients = [];
  #shared = new Map();
  #began;

  /** `name` is a word that differs from outage to outage. */
  constructor(chat, name, victims, table) {
    Object.assign(this, { name, victims, table, team: chat.team, dns: chat.dns });
    this.survivors = chat.machines.filter((machine) => !victims.includes(machine));
    this.survivor = this.survivors[0];
  }

  /** Returns something that several clients use, such as their browser. */
  shared(name, start) {
    if (!this.#shared.has(name)) this.#shared.set(name, start());
    return this.#shared.get(name);
  }

  /** Starts the clients while DNS gives the victims first. */
  async prepare(kinds) {
    const addresses = [...this.victims, ...this.survivors].map(({ address }) => address);
    await this.dns.set(SHARED_NAME, addresses);
    for (const [at, kind] of kinds.entries()) {
      const talk = await Conversation.open(this.team, this.survivor, `${this.name}-${at + 1}`);
      const client = { kind, talk };
      this.#clients.push(client);
      Object.assign(client, await kind.start(talk, this));
    }
    const connections = await connections_to_bridges();
    const elsewhere = connections.filter(({ address }) => address !== addresses[0]);
    assert.deepEqual(elsewhere, [], `all clients are on ${this.victims[0].name}`);
    note(`${kinds.length} clients have ${connections.length} connections, all to ${this.victims[0].name}`);
  }

  /** Silences the victims while people write. Returns the messages that a victim has acknowledged with two copies. */
  async strike() {
    const writer = await this.team.connect("pat", this.victims[0]);
    const room = `${this.name}-writer`;
    const safe = [];
    await writer.join(room);
    const write = (text) => writer.send(room, text).then(({ copies }) => copies >= 2 && safe.push(text));
    let count = 0;
    const timer = setInterval(() => write(`Line ${++count}`).catch(() => {}), WRITER_PAUSE_MS);
    await sleep(2000);
    for (const { talk } of this.#clients) talk.start_stream();
    await sleep(STREAM_LEAD_MS);
    this.#began = performance.now();
    await Promise.all(this.victims.map((victim) => victim.go_silent()));
    clearInterval(timer);
    writer.close();
    note(`silent: ${this.victims.map(({ name }) => name).join(" and ")}`);
    assert.ok(safe.length > 0, "some messages were acknowledged with two copies");
    return { room, texts: safe };
  }

  /** Enters into the table how long after the strike `work` ends, and checks the limit. */
  async time(row, limit_s, work) {
    let seconds = null;
    try {
      await work();
      seconds = (performance.now() - this.#began) / 1000;
    } catch (error) {
      if (limit_s !== null) throw error;
    } finally {
      this.table.add(row, limit_s, this.name, seconds);
      note(`${row}: ${seconds === null ? "does not go on" : `${seconds.toFixed(1)} s`}`);
    }
    if (limit_s !== null)
      assert.ok(seconds <= limit_s, `${seconds.toFixed(1)} s, but the limit is ${limit_s} s`);
  }

  /** Lets all clients go on at once, each as a subtest. `slowest_s` replaces shorter limits. */
  clients_go_on(t, slowest_s = 0) {
    const timed = this.#clients.map(({ kind, go_on }) =>
      this.time(kind.row, kind.limit_s && Math.max(kind.limit_s, slowest_s), go_on),
    );
    // Duplicates get time to show up, until the slowest client is done.
    const all_done = Promise.allSettled(timed);
    const check = async ({ talk, shown, repeats_last_moment, afterwards, explain }, at) => {
      await all_done;
      try {
        await timed[at];
        await afterwards?.();
        await talk.assert_each_once(await shown?.(), repeats_last_moment);
      } catch (error) {
        throw new Error(`${error.message}\n${(await explain?.()) ?? ""}`, { cause: error });
      }
    };
    return Promise.all(this.#clients.map((client, at) => t.test(client.kind.row, () => check(client, at))));
  }

  async close() {
    for (const { talk, close } of this.#clients.splice(0)) {
      talk.close();
      await close?.();
    }
    for (const shared of this.#shared.values()) await (await shared).close();
    this.#shared.clear();
  }
}

/** Waits until each of the machines has each of the texts in this room, once. */
export async function assert_stored(team, machines, { room, texts }) {
  for (const machine of machines) {
    const pat = await team.connect("pat", machine);
    const has_all = async () => {
      const stored = (await pat.history(room)).map(({ text }) => text).filter((text) => texts.includes(text));
      assert.deepEqual(stored.sort(), texts.toSorted());
      return true;
    };
    await until(`${machine.name} has the messages of ${room}`, has_all, 30_000).finally(pat.close);
  }
}
