// @ts-check
// Everybody opens the page. The directory, the list of rooms and the lobby's notices grow with the team.

import { open_script } from "../clients/script.mjs";
import { on_stage } from "../stage.mjs";
import { MB, MIB } from "../table.mjs";
import { MONITOR } from "../team.mjs";
import { calm, Meter, now_s, peak_memory_bytes } from "../usage.mjs";
import { cpu_ms } from "./requests.mjs";

const AFTERMATH_MAX_S = 10;

/** @param {import("../stage.mjs").Subject} subject */
export function arrivals(subject) {
  const rooms = subject.version.is_released ? { type: "rooms" } : { type: "browse_rooms", counts: "none" };
  return on_stage(subject, async ({ node, bridge, crowd }) => {
    const script = await open_script(node.address, { token: subject.history.accounts[MONITOR].token });
    const lists = {
      ...(await list_cost(node, script, "the directory", { type: "directory" })),
      ...(await list_cost(node, script, "the list of rooms", rooms)),
    };
    const [pages, of_node, of_bridge] = [crowd(), new Meter(node), new Meter(bridge)];
    await pages.arrive({ is_visible: true });
    await calm([node, bridge], now_s() + AFTERMATH_MAX_S);
    return {
      ...lists,
      "everybody arrives: processor time of node and bridge, s": of_node.cpu_s() + of_bridge.cpu_s(),
      "sent to the pages, MB": pages.tally.received_bytes / MB,
      "memory of node and bridge, MiB": (peak_memory_bytes(node) + peak_memory_bytes(bridge)) / MIB,
    };
  });
}

/** Adds up all pages of a list. */
async function list_cost(node, script, label, frame) {
  let [bytes, ms, after] = [0, 0, undefined];
  do {
    const page = await script.ask({ ...frame, after });
    bytes += Buffer.byteLength(JSON.stringify(page));
    ms += await cpu_ms(node, script, { ...frame, after });
    after = page.next;
  } while (after !== undefined);
  return { [`${label}, kB`]: bytes / 1000, [`${label}: the node's processor time, ms`]: ms };
}
