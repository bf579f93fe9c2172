// @ts-check
// Measures a team on a cluster with NATS: first idle, and then for some minutes of its working day, at their true speed.

import { setTimeout as sleep } from "node:timers/promises";

import { open_script } from "../day/clients/script.mjs";
import { Crowd } from "../day/crowd.mjs";
import { has_indexed } from "../day/history.mjs";
import { with_servers } from "../day/servers.mjs";
import { ALERT_ROOM, MONITOR, range } from "../day/team.mjs";
import { calm, cpu_s, now_s, peak_memory_bytes, sum, written_bytes } from "../day/usage.mjs";
import { play, TERMINAL_SHARE } from "../day/working-day.mjs";
import { start_nats } from "./nats.mjs";

/**
 * @typedef {object} Usage
 * @property {number} spare_cpu Processor time of the node without clients. Every node has these costs.
 * @property {number} serving_cpu Of all other nodes and their bridges.
 * @property {number} nats_cpu
 * @property {number} clients_cpu Of the benchmark itself.
 * @property {number} spare_written Bytes.
 * @property {number} nats_traffic Bytes into and out of the servers.
 */
/** @typedef {Awaited<ReturnType<typeof measure_cluster>>} Result */

export const SERVING_NODES = 4;
export const HOUR_S = 3600;
export const PLAYED_S = 120;
const HOURS_OF_A_DAY = 8;
const IDLE_S = 10;
const SETTLING_MAX_S = 300;

/** @type {(value_of: (key: keyof Usage) => number) => Usage} */
export const usage_by = (value_of) => ({
  spare_cpu: value_of("spare_cpu"),
  serving_cpu: value_of("serving_cpu"),
  nats_cpu: value_of("nats_cpu"),
  clients_cpu: value_of("clients_cpu"),
  spare_written: value_of("spare_written"),
  nats_traffic: value_of("nats_traffic"),
});

/** @param {import("../day/stage.mjs").Subject} subject */
export function measure_cluster({ version, history }) {
  return with_servers(version.programs, async (servers) => {
    const nats = await start_nats(servers);
    const nodes = [];
    for (const at of range(SERVING_NODES + 1))
      nodes.push(
        await servers.start_node(`n${at + 1}`, {
          copy_of: history.data,
          args: ["--nats", nats.urls[at % 3]],
        }),
      );
    const spare = nodes[SERVING_NODES];
    const machines = [];
    for (const node of nodes.slice(0, SERVING_NODES))
      machines.push({ node, bridge: await servers.start_bridge(node) });
    // The first deletion after a start makes each node read its files once.
    const monitor = await open_script(spare.address, { token: history.accounts[MONITOR].token });
    await monitor.ask({ type: "join", room: ALERT_ROOM, limit: 0 });
    const { id } = await monitor.ask({ type: "send", room: ALERT_ROOM, text: "a test" });
    await has_indexed(spare, history.accounts[MONITOR], now_s() + SETTLING_MAX_S);
    await monitor.ask({ type: "delete", room: ALERT_ROOM, id });
    monitor.close();
    if (!(await calm(nodes, now_s() + SETTLING_MAX_S)))
      throw new Error("the nodes are still busy with their start");

    const serving = machines.flatMap(({ node, bridge }) => [node, bridge]);
    const totals = async () => ({
      spare_cpu: cpu_s(spare),
      serving_cpu: sum(serving.map(cpu_s)),
      nats_cpu: sum(nats.processes.map(cpu_s)),
      clients_cpu: cpu_s(process),
      spare_written: written_bytes(spare),
      nats_traffic: await nats.traffic_bytes(),
    });
    /** Returns the usage in each second of the work, and the number of seconds. */
    const rate_during = async (work) => {
      const began_s = now_s();
      const before = await totals();
      await work();
      const seconds = now_s() - began_s;
      const after = await totals();
      return { rate: usage_by((key) => (after[key] - before[key]) / seconds), seconds };
    };

    const empty = (await rate_during(() => sleep(IDLE_S * 1000))).rate;
    const crowd = new Crowd(history, machines, { terminal_share: TERMINAL_SHARE });
    servers.endings.push(() => crowd.close());
    const arrival = await rate_during(() => crowd.arrive({ is_visible: true }));
    await sleep(5000);
    const idle = (await rate_during(() => sleep(IDLE_S * 1000))).rate;
    const tally = crowd.count_from_now();
    let done = 0;
    const length = { share: PLAYED_S / HOUR_S / HOURS_OF_A_DAY, seconds: PLAYED_S };
    const played = await rate_during(async () => (done = await play(crowd, history, nodes[0], length)));
    return {
      people: history.team.people.length,
      arrival_s: arrival.seconds,
      done,
      tally,
      empty,
      working: played.rate,
      idle,
      spare_memory: peak_memory_bytes(spare),
      serving_memory: sum(serving.map(peak_memory_bytes)),
    };
  });
}
