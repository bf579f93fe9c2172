// @ts-check
// Extends the costs of two measured teams to a larger one.
//
// The cost for each person is a straight line over the number of people, and never falls. Every
// node pays what the node without clients pays, and the nodes share the rest.

import { SERVING_NODES } from "./cluster.mjs";

/** @typedef {import("./cluster.mjs").Result} Result */

/**
 * Returns the needs in each second of a working hour.
 *
 * @param {Result} small
 * @param {Result} large
 * @param {{ people: number, nodes: number }} chat
 */
export function predict(small, large, { people, nodes }) {
  /** @type {(cost: (result: Result) => number) => number} */
  const extend = (cost) => {
    const of_small = cost(small) / small.people;
    const of_large = cost(large) / large.people;
    const slope = Math.max(0, (of_large - of_small) / (large.people - small.people));
    return people * (of_large + slope * (people - large.people));
  };
  /** @type {(key: keyof import("./cluster.mjs").Usage) => number} */
  const by_people = (key) => extend(({ working, empty }) => working[key] - empty[key]);
  /** @type {(memory: (result: Result) => number) => number} */
  const linear = (memory) =>
    memory(large) +
    ((memory(large) - memory(small)) * (people - large.people)) / (large.people - small.people);

  const every_node_cpu = large.empty.spare_cpu + by_people("spare_cpu");
  const shared_cpu = extend(
    ({ working, empty }) =>
      working.serving_cpu - empty.serving_cpu - SERVING_NODES * (working.spare_cpu - empty.spare_cpu),
  );
  const shared_memory = linear((result) => result.serving_memory - SERVING_NODES * result.spare_memory);
  // NATS passes each event to every node, and each node sends its heartbeats to every other.
  const fan_out = nodes / (SERVING_NODES + 1);
  return {
    every_node_cpu,
    node_cpu: every_node_cpu + shared_cpu / nodes,
    node_memory: linear((result) => result.spare_memory) + shared_memory / nodes,
    node_written: by_people("spare_written"),
    nats_cpu: large.empty.nats_cpu * fan_out ** 2 + by_people("nats_cpu") * fan_out,
    nats_traffic: large.empty.nats_traffic * fan_out ** 2 + by_people("nats_traffic") * fan_out,
  };
}
