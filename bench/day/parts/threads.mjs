// @ts-check
// One more reply in a short thread and in the incident's, with the requests that its followers then send.

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { INCIDENT, INCIDENT_PEOPLE, INCIDENT_ROOM as room, MONITOR, range } from "../team.mjs";
import { Meter } from "../usage.mjs";

const MEASURED_REPLIES = 20;

/** @param {import("../stage.mjs").Subject} subject */
export function threads(subject) {
  const { team, accounts } = subject.history;
  return on_stage(subject, async ({ node }) => {
    const names = team.members_of(room).slice(0, INCIDENT_PEOPLE);
    const people = await Promise.all(
      names.map((name) => open_script(node.address, { token: accounts[name].token })),
    );
    const [author, ...followers] = people;
    const all_ask = (scripts, frame) => Promise.all(scripts.map((script) => script.ask(frame)));
    await all_ask(people, { type: "join", room, limit: 0 });
    const cost_ms = async (reply_to) => {
      const reply = { type: "send", room, text: "the replica is still behind", reply_to };
      await all_ask(people, reply);
      await all_ask(people, { type: "mark_read" });
      const meter = new Meter(node);
      for (const _ of range(MEASURED_REPLIES)) {
        const { origin, seq } = await author.ask(reply);
        const lists = await all_ask(followers, { type: "followed_threads", unread: true });
        // Version 0.4.0 lists a reply a moment after it has acknowledged it.
        if (
          !lists.every((list) => list.threads.some(({ id }) => id === reply_to)) &&
          !subject.version.is_released
        )
          throw new Error("a follower misses the reply");
        await all_ask(followers, { type: "unread", room });
        await all_ask(followers, { type: "read", room, since: { [origin]: seq } });
      }
      return (1000 * meter.cpu_s()) / MEASURED_REPLIES;
    };
    const { id } = await author.ask({ type: "send", room, text: "a question" });
    return {
      "a reply after 20, processor time, ms": await cost_ms(id),
      "after 1,000": await cost_ms(`${accounts[MONITOR].uid}.${INCIDENT}`),
    };
  });
}
