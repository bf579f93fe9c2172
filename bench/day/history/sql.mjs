// @ts-check
// Collects rows for `sqlite3`.

const ROWS_AT_ONCE = 500;

/** The numbers of the history's origins and rooms begin here, behind those that the node has given. */
export const FIRST_ID = 100;

/** @typedef {[table: string, ...values: (string | number | null | undefined)[]]} Row No text may have a quote. */

/** @param {Iterable<Row>} rows */
export function* inserts(rows) {
  /** @type {Record<string, string[]>} */
  const waiting = {};
  const take = (table) => `INSERT INTO ${table} VALUES ${waiting[table].splice(0)};\n`;
  for (const [table, ...values] of rows) {
    const row = `(${values.map((value) => (typeof value === "string" ? `'${value}'` : `${value ?? null}`))})`;
    if ((waiting[table] ??= []).push(row) === ROWS_AT_ONCE) yield take(table);
  }
  for (const table of Object.keys(waiting)) if (waiting[table].length > 0) yield take(table);
}
