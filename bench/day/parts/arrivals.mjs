// @ts-check
// The cost of one more person in a team of any size: their first screen, and the others' notices of their arrival.

import { setTimeout as sleep } from "node:timers/promises";

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { MIB } from "../table.mjs";
import { calm, Meter, now_s, peak_memory_bytes } from "../usage.mjs";

const SETTLING_MAX_S = 20;

/** So many people arrive in each measurement, one after the other, unless that takes longer than the time. */
const MEASURED = { people: 30, max_s: 30 };

/** Nodes announce the arrivals in a large room once a second. */
const ANNOUNCED_WITHIN_MS = 1600;

/** @param {import("../stage.mjs").Subject} subject */
export function arrivals(subject) {
  const { team, accounts } = subject.history;
  return on_stage(subject, async ({ servers, node, bridge, crowd }) => {
    const others = [];
    const cost = async (label) => {
      const tabs = crowd({ count: Math.min(MEASURED.people, team.people.length) });
      await calm([node, bridge], now_s() + SETTLING_MAX_S);
      const heard = () => others.reduce((bytes, other) => bytes + other.received_bytes(), 0);
      const meters = [new Meter(node), new Meter(bridge)];
      const end_s = now_s() + MEASURED.max_s;
      const heard_before = heard();
      let count = 0;
      for (const tab of /** @type {import("../clients/web-app.mjs").WebApp[]} */ (tabs.clients)) {
        if (now_s() > end_s) break;
        // A slow answer is measured, although the real web app would give up on it.
        tab.deadline_of = () => Infinity;
        tab.start();
        await tab.ready();
        while (tab.list_at < Infinity || tab.is_asking("browse_rooms")) await sleep(10);
        count++;
      }
      await sleep(ANNOUNCED_WITHIN_MS);
      tabs.close();
      return {
        [`${label}: processor time of node and bridge, ms`]:
          (1000 * (meters[0].cpu_s() + meters[1].cpu_s())) / count,
        [`${label}: sent, kB`]: (tabs.tally.received_bytes + heard() - heard_before) / count / 1000,
      };
    };
    const alone = await cost("a first screen");
    const waiting = team.people.slice(MEASURED.people);
    const admit = async () => {
      for (let person; (person = waiting.pop());) {
        const other = await open_script(node.address, { token: accounts[person.name].token });
        servers.endings.push(other.close);
        others.push(other);
        await sit_in_lobby(other, person, subject);
      }
    };
    await Promise.all([admit(), admit(), admit(), admit()]);
    return {
      ...alone,
      ...(await cost("an arrival while all others are online")),
      "memory of the node, MiB": peak_memory_bytes(node) / MIB,
    };
  });
}

/**
 * Asks for just enough to get the notices that a client gets. Whole clients for everybody would take too long.
 *
 * @param {import("../clients/script.mjs").Script} script
 * @param {{ rooms: string[] }} person
 * @param {import("../stage.mjs").Subject} subject
 */
async function sit_in_lobby(script, { rooms: [room] }, { history }) {
  const is_large = (await script.ask({ type: "directory", bounded: true })).partial;
  if (is_large) await script.ask({ type: "find_users", users: history.team.members_of(room), watch: true });
  for (const name of ["lobby", room]) await script.ask({ type: "join", room: name, limit: 0 });
}
