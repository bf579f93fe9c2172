// @ts-check
// One more reply in a short thread and in the incident's, with all that the tabs of its followers then ask.

import { setTimeout as sleep } from "node:timers/promises";

import { on_stage } from "../stage.mjs";
import { INCIDENT, INCIDENT_PEOPLE, INCIDENT_ROOM as room, MONITOR, range } from "../team.mjs";
import { Meter, sum } from "../usage.mjs";

const MEASURED_REPLIES = 15;
/** The web app sends its read marker once a second at most. */
const REPLY_EVERY_MS = 1200;

/** @param {import("../stage.mjs").Subject} subject */
export function threads(subject) {
  return on_stage(subject, async ({ node, crowd }) => {
    const tabs = crowd();
    tabs.clients = tabs.clients.filter(({ rooms }) => rooms.has(room)).slice(0, INCIDENT_PEOPLE);
    const [author, ...followers] = tabs.clients;
    await tabs.arrive({ is_visible: true });
    for (const tab of tabs.clients) tab.open_room(room);
    const measure = async (label, reply_to) => {
      const reply = (tab) => tab.write("the replica is still behind", { reply_to });
      await Promise.all(tabs.clients.map(reply));
      await Promise.all(tabs.clients.map((tab) => tab.request({ type: "mark_read" })));
      await sleep(2 * REPLY_EVERY_MS);
      const meter = new Meter(node);
      const tally = tabs.count_from_now();
      for (const _ of range(MEASURED_REPLIES)) await Promise.all([reply(author), sleep(REPLY_EVERY_MS)]);
      if (!followers.every((tab) => tab.unread_threads.some(({ id }) => id === reply_to)))
        throw new Error("a follower misses the reply");
      return {
        [`${label}: processor time, ms`]: (1000 * meter.cpu_s()) / MEASURED_REPLIES,
        [`${label}: requests`]: sum([...tally.requests.values()]) / MEASURED_REPLIES,
      };
    };
    await author.write("a question");
    return {
      ...(await measure("a reply after 20", author.last_sent_id)),
      ...(await measure("after 1,000", `${subject.history.accounts[MONITOR].uid}.${INCIDENT}`)),
    };
  });
}
