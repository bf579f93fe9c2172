// @ts-check
// The bridge restarts under more than three visible pages for each person.

import { setTimeout as sleep } from "node:timers/promises";

import { on_stage } from "../stage.mjs";
import { at_least_unless } from "../table.mjs";
import { Meter, now_s } from "../usage.mjs";

const PAGES_OF_A_PERSON = 10 / 3;
const RETURN_MAX_S = 90;

/** @param {import("../stage.mjs").Subject} subject */
export function restart(subject) {
  return on_stage(subject, async ({ servers, node, bridge, crowd }) => {
    const pages = crowd({ count: Math.round(subject.history.team.people.length * PAGES_OF_A_PERSON) });
    await pages.arrive();
    await sleep(1000);
    const [meter, tally, began_s] = [new Meter(node), pages.count_from_now(), now_s()];
    pages.show();
    await bridge.stop();
    await servers.start_bridge(node, bridge.address);
    const wait_for = async (is_done) => {
      const has_returned = (page) => page.sessions > 1 && is_done(page);
      while (!pages.clients.every(has_returned) && now_s() < began_s + RETURN_MAX_S) await sleep(50);
      return now_s() - began_s;
    };
    const shown_s = await wait_for((page) => page.shown.phase === "live");
    const ready_s = await wait_for((page) => page.is_ready());
    return {
      ...at_least_unless(shown_s < RETURN_MAX_S, { "until all show their room, s": shown_s }),
      ...at_least_unless(ready_s < RETURN_MAX_S, {
        "until all are ready, s": ready_s,
        "connections that pages drop": tally.dropped,
        "the node's processor time, s": meter.cpu_s(),
      }),
    };
  });
}
