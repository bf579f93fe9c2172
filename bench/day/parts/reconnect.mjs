// @ts-check
// Everybody's tab loses its connection, and everybody types a message. Then all tabs connect at the same moment: first
// to the same node, and then to another one, which has just started.

import { setTimeout as sleep } from "node:timers/promises";

import { on_stage } from "../stage.mjs";
import { at_least_unless } from "../table.mjs";
import { calm, Meter, now_s, quantile } from "../usage.mjs";

const RETURN_MAX_S = 180;

/** @param {import("../stage.mjs").Subject} subject */
export function reconnect(subject) {
  return on_stage(subject, async ({ servers, node, bridge, crowd }) => {
    const tabs = crowd();
    const of_node = new Meter(node);
    await tabs.arrive({ is_visible: true });
    const first = {
      "a first connection: the node's time, ms": (1000 * of_node.cpu_s()) / tabs.clients.length,
    };
    const cut = () => tabs.clients.forEach((tab) => tab.end_connection("waiting"));
    cut();
    const same = await measure("the same node", tabs, node, bridge);
    cut();
    await Promise.all([bridge.stop(), node.stop()]);
    const other = await servers.start_node("n2", { copy_of: node.data });
    return {
      ...first,
      ...same,
      ...(await measure("another node", tabs, other, await servers.start_bridge(other))),
    };
  });
}

/**
 * @param {string} label
 * @param {import("../crowd.mjs").Crowd} tabs
 * @param {import("../servers.mjs").Node} node
 * @param {import("../servers.mjs").Bridge} bridge
 */
async function measure(label, tabs, node, bridge) {
  await calm([node, bridge], now_s() + RETURN_MAX_S);
  const { clients } = tabs;
  const of_node = new Meter(node);
  const of_bridge = new Meter(bridge);
  const tally = tabs.count_from_now();
  const began_s = now_s();
  for (const tab of clients) void tab.write("the database is back");
  for (const tab of clients) Object.assign(tab, { address: bridge.address }).connect();
  const wait_for = async (is_done) => {
    while (!is_done() && now_s() < began_s + RETURN_MAX_S) await sleep(20);
    return now_s() - began_s;
  };
  const confirmed_s = await wait_for(() => tally.acknowledgement_ms.length === clients.length);
  const ready_s = await wait_for(() => clients.every((tab) => tab.is_ready()));
  const settled_s = await wait_for(() => clients.every((tab) => tab.is_settled()));
  return {
    ...at_least_unless(confirmed_s < RETURN_MAX_S, {
      [`${label}: until the last message is confirmed, s`]: confirmed_s,
      [`${label}: until half of them are, s`]: quantile(tally.acknowledgement_ms, 0.5) / 1000,
    }),
    ...at_least_unless(settled_s < RETURN_MAX_S, {
      [`${label}: until all tabs have their rooms and counts, s`]: ready_s,
      [`${label}: connections that tabs drop`]: tally.dropped,
      [`${label}: the node's time for each tab, ms`]: (1000 * of_node.cpu_s()) / clients.length,
      [`${label}: the bridge's, ms`]: (1000 * of_bridge.cpu_s()) / clients.length,
      [`${label}: sent to each tab, kB`]: tally.received_bytes / clients.length / 1000,
    }),
  };
}
