// @ts-check
// Writes figures as tables in Markdown.

/** @typedef {number | { over: number }} Figure A measurement that was cut off gives only a lower bound. */
/** @typedef {Record<string, Figure>} Figures By the label of their row. */

export const MB = 1e6;
export const MIB = 2 ** 20;

/**
 * Returns the figures as they are if their measurement has ended, and otherwise as lower bounds.
 *
 * @type {(has_ended: boolean, figures: Record<string, number>) => Figures}
 */
export const at_least_unless = (has_ended, figures) =>
  has_ended ? figures : Object.fromEntries(Object.entries(figures).map(([label, over]) => [label, { over }]));

/** @type {(figure: Figure | undefined) => string} Has three significant digits. */
export function format(figure) {
  if (figure === undefined) return "";
  if (typeof figure !== "number") return `over ${format(figure.over)}`;
  return figure.toLocaleString(
    "en",
    figure >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 },
  );
}

/** @type {(figure: Figure | undefined, base: Figure | undefined) => string} */
export function ratio(figure, base) {
  if (figure === undefined || !base) return "";
  if (typeof base !== "number")
    return typeof figure === "number" ? `under ${format(figure / base.over)}` : "";
  return format(typeof figure === "number" ? figure / base : { over: figure.over / base });
}

/** @type {(head: string[], rows: string[][]) => string} All columns but the first have numbers. */
export function table(head, rows) {
  const line = (cells) => `| ${cells.join(" | ")} |\n`;
  return `${line(head)}|---|${"---:|".repeat(head.length - 1)}\n${rows.map(line).join("")}`;
}
