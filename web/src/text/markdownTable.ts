/** Parses tables as GitHub writes them: a header, a row of dashes with the same number of cells, and the other rows. */
import { parseInline, type Inline } from "./inlineMarkdown";

export type Alignment = "left" | "center" | "right";

export interface Table {
  kind: "table";
  /** One entry for each column. */
  alignments: Alignment[];
  /**
   * The header comes first. Later rows may have fewer cells than it: filling them up would let a short text make a
   * million cells.
   */
  rows: Inline[][][];
}

/** Parses the table that begins at line `at`. The table ends before the first line without a `|`. */
export function parseTable(lines: string[], at: number): { block: Table; end: number } | undefined {
  const header = lines[at] ?? "";
  const alignments = header.includes("|") ? parseDelimiterRow(lines[at + 1] ?? "") : undefined;
  if (!alignments || splitCells(header).length !== alignments.length) return undefined;
  let end = at + 2;
  while (lines[end]?.includes("|")) end++;
  const rows = [header, ...lines.slice(at + 2, end)].map((row) => parseRow(row, alignments.length));
  return { block: { kind: "table", alignments, rows }, end };
}

/** Parses the row below a header, such as `|:--|--:|`. */
export function parseDelimiterRow(line: string): Alignment[] | undefined {
  if (/[^|: \t-]/.test(line) || !line.includes("|")) return undefined;
  const cells = splitCells(line);
  if (!cells.every((cell) => /^:?-+:?$/.test(cell))) return undefined;
  return cells.map((cell) => (!cell.endsWith(":") ? "left" : cell.startsWith(":") ? "center" : "right"));
}

/** Cells beyond the last column join that column, so that no text is lost. */
function parseRow(line: string, columns: number): Inline[][] {
  const cells = splitCells(line);
  if (cells.length > columns) cells.push(cells.splice(columns - 1).join(" | "));
  return cells.map(parseInline);
}

/** Splits a row into at least one cell. The `|` at each end is optional, and `\|` is a `|` in a cell. */
function splitCells(line: string): string[] {
  const cells = trimSpaces(line)
    .replace(/^\|/, "")
    .split(/(?<!\\)\|/);
  if (cells.length > 1 && cells.at(-1) === "") cells.pop();
  return cells.map((cell) => trimSpaces(cell.replaceAll("\\|", "|")));
}

/** Removes spaces and tabs at both ends. A regular expression for the end would take quadratic time. */
export function trimSpaces(text: string): string {
  let from = 0;
  let to = text.length;
  while (text[from] === " " || text[from] === "\t") from++;
  while (to > from && (text[to - 1] === " " || text[to - 1] === "\t")) to--;
  return text.slice(from, to);
}
