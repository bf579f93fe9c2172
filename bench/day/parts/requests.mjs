// @ts-check
// The node's processor time for single requests.

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { Meter, now_s } from "../usage.mjs";

/** The kernel counts processor time in steps of 10 ms, so each request is repeated for this long. */
const REPEAT_FOR_S = 2;

/** @param {import("../stage.mjs").Subject} subject */
export function counts(subject) {
  const { team, accounts } = subject.history;
  return on_stage(subject, async ({ node }) => {
    const reader = await open_script(node.address, { token: accounts[team.people[0].name].token });
    const newcomer = await open_script(node.address, { name: "newcomer" });
    return {
      "`unread` of somebody who has read everything, ms": await cpu_ms(node, reader, { type: "unread" }),
      "`mentions` of that person, ms": await cpu_ms(node, reader, { type: "mentions" }),
      "`mentions` of a newcomer, ms": await cpu_ms(node, newcomer, { type: "mentions" }),
    };
  });
}

/**
 * Returns the mean for one request.
 *
 * @param {import("../servers.mjs").Node} node
 * @param {import("../clients/script.mjs").Script} script
 * @param {import("../clients/transports.mjs").Frame} frame
 */
export async function cpu_ms(node, script, frame) {
  await script.ask(frame);
  const meter = new Meter(node);
  const end_s = now_s() + REPEAT_FOR_S;
  let count = 0;
  for (; now_s() < end_s; count++) await script.ask(frame);
  return (1000 * meter.cpu_s()) / count;
}
