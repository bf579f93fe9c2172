// @ts-check
// Plays the activities of a working day, faster than in life.

import { setTimeout as sleep } from "node:timers/promises";

import { ACTIVITIES, INCIDENT_AND_BOTS } from "./activities.mjs";
import { open_script } from "./clients/script.mjs";
import { RETENTION_DAYS } from "./history.mjs";
import { ALERT_ROOM, GROUP, MONITOR, range } from "./team.mjs";
import { Random } from "./texts.mjs";
import { now_s } from "./usage.mjs";

export const TERMINAL_SHARE = 0.2;

/** People fall behind if the servers cannot keep up. The play ends after so many times its planned length. */
const OVERRUN_MAX = 1.25;

/**
 * Plays a share of the day in so many seconds. In a whole day, the history's oldest one expires. Each person does one thing
 * after the other. Returns the share of the planned activities that were done.
 *
 * @param {import("./crowd.mjs").Crowd} crowd
 * @param {import("./history.mjs").History} history
 * @param {import("./servers.mjs").Node} node The one that the monitor writes to.
 * @param {{ share: number, seconds: number }} length
 */
export async function play(crowd, { team, accounts, size }, node, { share, seconds }) {
  const monitor = await open_script(node.address, { token: accounts[MONITOR].token });
  await monitor.ask({ type: "join", room: ALERT_ROOM, limit: 0 });
  if (share === 1)
    node.shell("team", "set", "--retention", String(RETENTION_DAYS.expiring_a_day), "--now", "--yes");
  node.shell("group", "set", GROUP, ...team.people.slice(0, 3).map(({ name }) => name));
  const plans = make_plans(
    [...ACTIVITIES, ...(size.is_plain ? [] : INCIDENT_AND_BOTS)],
    crowd.clients.length,
    share,
  );
  const began_s = now_s();
  let watchdog;
  const overrun = new Promise((end) => {
    watchdog = setTimeout(() => end(crowd.close()), OVERRUN_MAX * seconds * 1000);
  });
  let done = 0;
  const live = async (client, at) => {
    const scene = { client, monitor, team, random: new Random(-at - 2) };
    for (const { moment, act } of plans[at]) {
      await sleep(Math.max(0, began_s + moment * seconds - now_s()) * 1000);
      if (!(await client.ready())) return;
      await act(scene);
      done++;
    }
    await client.ready();
  };
  try {
    await Promise.race([Promise.all([...crowd.clients.map(live), sleep(seconds * 1000)]), overrun]);
  } finally {
    clearTimeout(watchdog);
    monitor.close();
  }
  return done / plans.flat().length;
}

/** Returns each person's activities in order, with their moments from 0 to 1. Every run has the same plans. */
function make_plans(activities, people, share) {
  const random = new Random(3);
  /** @type {{ moment: number, act: (typeof ACTIVITIES)[0]["act"] }[][]} */
  const plans = range(people).map(() => []);
  for (const { times, act } of activities)
    for (const _ of range(Math.round(times * people * share)))
      random.pick(plans).push({ moment: random.next(), act });
  return plans.map((plan) => plan.sort((one, other) => one.moment - other.moment));
}
