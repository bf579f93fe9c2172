// The measured times, as a table in Markdown with a column for each outage.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";

import { LOGS, note } from "./processes.mjs";

export class Table {
  #rows = new Map();
  #columns = new Set();

  /** `seconds` is `null` if the client did not go on. A row shows the limit of its first entry. */
  add(row, limit_s, column, seconds) {
    if (!this.#rows.has(row)) this.#rows.set(row, { limit_s, cells: {} });
    this.#rows.get(row).cells[column] = seconds === null ? "did not" : `${seconds.toFixed(1)} s`;
    this.#columns.add(column);
  }

  /** Writes times.md beside the logs. */
  save() {
    const columns = [...this.#columns];
    const rows = [...this.#rows].sort(
      ([one, a], [other, b]) => a.limit_s - b.limit_s || one.localeCompare(other),
    );
    const lines = [
      ["goes on after", "limit", ...columns],
      ["---", "---", ...columns.map(() => "---")],
      ...rows.map(([row, { limit_s, cells }]) => [
        row,
        limit_s === null ? "none" : `${limit_s} s`,
        ...columns.map((column) => cells[column] ?? ""),
      ]),
    ];
    const pad = (cell, at) => cell.padEnd(Math.max(...lines.map((line) => line[at].length)));
    writeFileSync(`${LOGS}/times.md`, lines.map((line) => `| ${line.map(pad).join(" | ")} |\n`).join(""));
  }
}

const FAULT_COLUMNS = {
  page: "open browser",
  terminal: "open terminal",
  script: "`chat send`",
  owner: "alarm on the owner's phone",
};

/** The times since one fault began, as a table of one row in a file. `./test drill` joins all these tables. */
export class FaultTimes {
  static #count = 0;
  #number = ++FaultTimes.#count;
  #began = performance.now();
  #cells = {};
  #fault;

  constructor(fault) {
    this.#fault = fault;
  }

  /** Enters when `work` ends. A failure is thrown only by the result's `assert_within`. */
  async measure(column, work) {
    const [outcome] = await Promise.allSettled([work()]);
    const seconds = (performance.now() - this.#began) / 1000;
    this.#cells[column] = outcome.status === "rejected" ? "did not" : `${seconds.toFixed(1)} s`;
    note(`${FAULT_COLUMNS[column]}: ${this.#cells[column]}`);
    this.#save();
    return {
      assert_within(limit_s) {
        if (outcome.status === "rejected") throw outcome.reason;
        assert.ok(seconds <= limit_s, `${seconds.toFixed(1)} s, but the limit is ${limit_s} s`);
      },
    };
  }

  #save() {
    const heading = ["fault", ...Object.values(FAULT_COLUMNS)];
    const row = [this.#fault, ...Object.keys(FAULT_COLUMNS).map((column) => this.#cells[column] ?? "")];
    const lines = [heading, heading.map(() => "---"), row];
    writeFileSync(
      `${LOGS}/fault-${this.#number}.md`,
      lines.map((line) => `| ${line.join(" | ")} |\n`).join(""),
    );
  }
}
