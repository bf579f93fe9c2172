// The measured times, as a table in Markdown with a column for each outage.

import { writeFileSync } from "node:fs";

import { LOGS } from "./processes.mjs";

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
