// @ts-check
// Everybody's tab is visible, and nobody does anything. Then the tabs and the bridge go away.

import { setTimeout as sleep } from "node:timers/promises";

import { on_stage } from "../stage.mjs";
import { MB, MIB } from "../table.mjs";
import { Meter, peak_memory_bytes, sum, wakeups } from "../usage.mjs";

/** Nodes tell of expired messages once in this time. */
const IDLE_S = 60;
const SETTLING_S = 3;
const ALONE_S = 15;

/** @param {import("../stage.mjs").Subject} subject */
export function idle(subject) {
  return on_stage(subject, async ({ node, bridge, crowd }) => {
    const tabs = crowd();
    await tabs.arrive();
    tabs.show();
    await sleep(SETTLING_S * 1000);
    const of_node = new Meter(node);
    const of_bridge = new Meter(bridge);
    await sleep(IDLE_S * 1000);
    const with_tabs = {
      "node and bridge, % of a core": (100 * (of_node.cpu_s() + of_bridge.cpu_s())) / IDLE_S,
      "the node alone": (100 * of_node.cpu_s()) / IDLE_S,
      "written in a minute, MB": of_node.written_bytes() / MB,
      "memory of node and bridge, MiB": (peak_memory_bytes(node) + peak_memory_bytes(bridge)) / MIB,
    };
    tabs.close();
    await bridge.stop();
    await sleep(ALONE_S * 1000);
    const before = wakeups(node);
    await sleep(ALONE_S * 1000);
    const counts = [...wakeups(node)].map(([thread, count]) => count - (before.get(thread) ?? 0));
    return { ...with_tabs, "a lone node's wake-ups a second": sum(counts) / ALONE_S };
  });
}
