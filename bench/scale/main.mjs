// @ts-check
// Reads the options of `bench/run scale`, measures two teams, and prints their table and that of the model.

import { join } from "node:path";
import { parseArgs } from "node:util";

import { programs, target } from "../../tests/e2e/support/programs.mjs";
import { histories } from "../day/history.mjs";
import { format, MB, MIB, table } from "../day/table.mjs";
import { mostly_absent } from "../day/team.mjs";
import { quantile, sum } from "../day/usage.mjs";
import { HOUR_S, measure_cluster, SERVING_NODES } from "./cluster.mjs";
import { predict } from "./model.mjs";

/** @type {Record<string, (result: import("./cluster.mjs").Result) => number>} */
const MEASURED = {
  "everybody has connected after, s": ({ arrival_s }) => arrival_s,
  "activities that were done in time, %": ({ done }) => 100 * done,
  messages: ({ tally }) => tally.acknowledgement_ms.length,
  requests: ({ tally }) => sum([...tally.requests.values()]),
  "a delivery, p50, ms": ({ tally }) => quantile(tally.delivery_ms, 0.5),
  "a delivery, p99, ms": ({ tally }) => quantile(tally.delivery_ms, 0.99),
  "connections that clients drop": ({ tally }) => tally.dropped,
  "cores of the nodes with clients and their bridges": ({ working }) => working.serving_cpu,
  "cores of the node without clients": ({ working }) => working.spare_cpu,
  "cores of NATS": ({ working }) => working.nats_cpu,
  "cores of the simulated clients": ({ working }) => working.clients_cpu,
  "idle: cores of all nodes, bridges and NATS": ({ idle }) =>
    idle.serving_cpu + idle.spare_cpu + idle.nats_cpu,
  "written by the node without clients in the hour, MB": ({ working }) =>
    (working.spare_written * HOUR_S) / MB,
  "through NATS in the hour, MB": ({ working }) => (working.nats_traffic * HOUR_S) / MB,
  "memory of a node with its bridge, MiB": ({ serving_memory }) => serving_memory / SERVING_NODES / MIB,
};

/** @type {Record<string, (needs: ReturnType<typeof predict>) => number>} */
const MODELLED = {
  "cores of a node with its bridge": ({ node_cpu }) => node_cpu,
  "of them, what more nodes do not reduce": ({ every_node_cpu }) => every_node_cpu,
  "memory of a node with its bridge, MiB": ({ node_memory }) => node_memory / MIB,
  "written by each node, MB/s": ({ node_written }) => node_written / MB,
  "cores of NATS": ({ nats_cpu }) => nats_cpu,
  "through NATS, MB/s": ({ nats_traffic }) => nats_traffic / MB,
};

const MODELLED_CHATS = [{ people: 100_000, nodes: 32 }];

const { values: options } = parseArgs({
  options: {
    people: { type: "string", default: "10000" },
  },
});
const people = Number(options.people);
if (!Number.isInteger(people / 10) || people < 60)
  throw new Error("--people is a multiple of 10, and 60 at least");

const version = { name: "current", programs, is_previous: false };
const results = [];
for (const size of [mostly_absent(people / 10), mostly_absent(people)]) {
  console.error(`${size.people} people`);
  const [history] = await histories(size, [version], join(target, "day"));
  results.push(await measure_cluster({ version, history }));
}
const needs = MODELLED_CHATS.map((chat) => predict(results[0], results[1], chat));

print(["measured", ...results.map((result) => `${format(result.people)} people`)], MEASURED, results);
print(
  ["model", ...MODELLED_CHATS.map((chat) => `${format(chat.people)} people, ${chat.nodes} nodes`)],
  MODELLED,
  needs,
);

function print(head, rows, columns) {
  const cells = Object.entries(rows).map(([label, figure]) => [
    label,
    ...columns.map((one) => format(figure(one))),
  ]);
  console.log(table(head, cells));
}
