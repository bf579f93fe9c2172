// @ts-check
// Reads the options of `bench/run day`, measures each part, and prints its table.

import { join, resolve } from "node:path";
import { parseArgs } from "node:util";

import { programs, target } from "../../tests/e2e/support/programs.mjs";
import { histories } from "./history.mjs";
import { arrivals } from "./parts/arrivals.mjs";
import { bots } from "./parts/bots.mjs";
import { churn } from "./parts/churn.mjs";
import { day } from "./parts/day.mjs";
import { erasing } from "./parts/erasing.mjs";
import { idle } from "./parts/idle.mjs";
import { reconnect } from "./parts/reconnect.mjs";
import { counts } from "./parts/requests.mjs";
import { starting } from "./parts/starting.mjs";
import { disk, joining } from "./parts/storage.mjs";
import { threads } from "./parts/threads.mjs";
import { format, ratio, table } from "./table.mjs";
import { aged, mostly_absent, young } from "./team.mjs";

/** @typedef {import("./table.mjs").Figures} Figures */

/** @type {Record<string, (subject: import("./stage.mjs").Subject) => Promise<Figures>>} */
const PARTS = {
  day,
  threads,
  bots,
  starting,
  erasing,
  idle,
  reconnect,
  failover: reconnect,
  counts,
  disk,
  joining,
  arrivals,
  churn,
};

/** These parts cost by the number of people, so their teams are large, and have little history. */
const OWN_TEAMS = {
  arrivals: [young(300), mostly_absent(10_000)],
  failover: [{ ...young(2000), messages: 100_000, boots: 60 }],
};

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    previous: { type: "string" },
    people: { type: "string", default: "30,300" },
  },
});
const parts = positionals.length > 0 ? positionals : Object.keys(PARTS).filter((part) => part !== "churn");
const teams = String(options.people).split(",").map(Number);
if (!parts.every((part) => part in PARTS)) throw new Error(`the parts are ${Object.keys(PARTS).join(", ")}`);
if (!teams.every((people) => Number.isInteger(people) && people >= 6))
  throw new Error("a team has 6 people at least");

const versions = [
  ...(options.previous ? [{ name: "previous", programs: resolve(options.previous), is_previous: true }] : []),
  { name: "current", programs, is_previous: false },
];
const prepared = new Map();

for (const part of parts) {
  /** @type {Figures[][]} By version, and then by size. */
  const results = versions.map(() => []);
  const sizes = OWN_TEAMS[part] ?? teams.map(aged);
  for (const size of sizes) {
    const key = JSON.stringify(size);
    if (!prepared.has(key)) prepared.set(key, await histories(size, versions, join(target, "day")));
    for (const [at, version] of versions.entries()) {
      console.error(`${part}: ${version.name}, ${size.people} people`);
      results[at].push(await PARTS[part]({ version, history: prepared.get(key)[at] }).catch(report_failure));
    }
  }
  console.log(table_of(part, sizes, results));
}

function report_failure(error) {
  console.error(error);
  process.exitCode = 1;
  return {};
}

/**
 * Each version has a column for each size, and one for the ratio of the last to the first. The last column compares the
 * versions at the last size.
 *
 * @param {string} part
 * @param {import("./team.mjs").Size[]} sizes
 * @param {Figures[][]} results
 */
function table_of(part, sizes, results) {
  const columns = results.flatMap((by_size, at) => [
    ...by_size.map((figures, size) => ({
      head: `${versions[at].name}, ${format(sizes[size].people)} people`,
      cell: (label) => format(figures[label]),
    })),
    ...comparison("ratio", by_size),
  ]);
  columns.push(
    ...comparison(
      "current to previous",
      results.map((by_size) => by_size[by_size.length - 1]),
    ),
  );
  const labels = [...new Set(results.flat().reverse().flatMap(Object.keys))];
  const rows = labels.map((label) => [label, ...columns.map(({ cell }) => cell(label))]);
  return table([part, ...columns.map(({ head }) => head)], rows);
}

/** Returns a column with the ratio of the last figures to the first, unless there is only one of them. */
function comparison(head, all) {
  return all.length > 1 ? [{ head, cell: (label) => ratio(all.at(-1)[label], all[0][label]) }] : [];
}
