// @ts-check
// The simulated clients of a whole team.

import { setTimeout as sleep } from "node:timers/promises";
import { WebApp } from "./clients/web-app.mjs";
import { Tally } from "./clients/session.mjs";
import { Terminal } from "./clients/terminal.mjs";
import { range } from "./team.mjs";
import { Random } from "./texts.mjs";
import { now_s } from "./usage.mjs";

/** @typedef {import("./clients/client.mjs").Client} Client */
/** @typedef {{ node: { address: string }, bridge: { address: string } }} Machine */

/** So few clients start at a time that no version is overloaded. */
const STARTING_AT_ONCE = 4;
/** 10,000 clients need a quarter of an hour on a slow machine. */
const ARRIVAL_MAX_S = 2400;

export const CLIENT_CLASSES = { web: WebApp, terminal: Terminal };

export class Crowd {
  tally = new Tally();

  /**
   * Gives the people their clients in turn, and spreads those over the machines.
   *
   * @param {import("./history.mjs").History} history
   * @param {Machine[]} machines
   * @param {{ count?: number, terminal_share?: number }} [options]
   */
  constructor({ team, accounts }, machines, { count = team.people.length, terminal_share = 0 } = {}) {
    const { web, terminal } = CLIENT_CLASSES;
    /** @type {Client[]} */
    this.clients = range(count).map((at) => {
      const { name, rooms } = team.people[at % team.people.length];
      const { node, bridge } = machines[at % machines.length];
      const options = {
        account: accounts[name],
        rooms,
        random: new Random(at),
        tally: this.tally,
      };
      const is_terminal = Math.floor((at + 1) * terminal_share) > Math.floor(at * terminal_share);
      return is_terminal
        ? new terminal({ ...options, address: node.address })
        : new web({ ...options, address: bridge.address });
    });
  }

  /**
   * Starts the clients, a few at a time. Browser tabs are hidden until all have arrived, unless they are to be visible.
   *
   * @param {{ is_visible?: boolean }} [options]
   */
  async arrive({ is_visible = false } = {}) {
    const waiting = [...this.clients];
    const deadline_s = now_s() + ARRIVAL_MAX_S;
    const watchdog = setTimeout(() => this.close(), ARRIVAL_MAX_S * 1000);
    const admit = async () => {
      for (let client; now_s() < deadline_s && (client = waiting.shift());) {
        client.is_visible = is_visible;
        client.start();
        await client.ready();
      }
    };
    await Promise.all(range(STARTING_AT_ONCE).map(admit));
    // A device has fetched its first offline copy on an earlier day.
    const missing = () => this.clients.filter(({ copy }) => !copy.is_current).length;
    while (now_s() < deadline_s && missing() > 0) await sleep(100);
    clearTimeout(watchdog);
    if (now_s() >= deadline_s)
      throw new Error(
        `after ${ARRIVAL_MAX_S} s, ${waiting.length} clients have not started, and ${missing()} lack their offline copy`,
      );
  }

  show() {
    for (const client of this.clients) client.show();
  }

  /** Begins a new tally, and returns it. */
  count_from_now() {
    return Object.assign(this.tally, new Tally());
  }

  close() {
    for (const client of this.clients) client.close();
  }
}
