// @ts-check
// A node with a fresh copy of a history, and its bridge. Each measurement begins with one.

import { Crowd } from "./crowd.mjs";
import { has_indexed } from "./history.mjs";
import { with_servers } from "./servers.mjs";
import { MONITOR } from "./team.mjs";
import { now_s } from "./usage.mjs";

/** @typedef {{ version: import("./history.mjs").Version, history: import("./history.mjs").History }} Subject */
/**
 * @typedef {object} Stage
 * @property {import("./servers.mjs").Servers} servers
 * @property {import("./servers.mjs").Node} node
 * @property {import("./servers.mjs").Bridge} bridge
 * @property {(options?: { count?: number, terminal_share?: number }) => Crowd} crowd Makes clients that end with the stage.
 */

const SETTLING_MAX_S = 120;

/**
 * @template T
 * @param {Subject} subject
 * @param {(stage: Stage) => Promise<T>} work
 */
export function on_stage({ version, history }, work) {
  return with_servers(version.programs, async (servers) => {
    const node = await servers.start_node("n1", { copy_of: history.data });
    const bridge = await servers.start_bridge(node);
    if (!(await has_indexed(node, history.accounts[MONITOR], now_s() + SETTLING_MAX_S)))
      throw new Error(`the node is still busy ${SETTLING_MAX_S} s after its start`);
    const crowd = (options) => {
      const made = new Crowd(history, [{ node, bridge }], options);
      servers.endings.push(() => made.close());
      return made;
    };
    return work({ servers, node, bridge, crowd });
  });
}
