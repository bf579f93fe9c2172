/** Recognizes program output and code in pasted text, and puts it into a code block. */
import { openBlocks } from "./fences";

/** A pasted text counts as code only if it has at least this many lines that are not blank. */
const LINES_MIN = 2;

/** A pasted text counts as code only if at least this share of its lines looks like program output or code. */
const SHARE_MIN = 0.5;

/** Each pattern matches a line that people rarely write in a message, but that is common in logs or code. */
const PATTERNS = [
  // A date or a time at the beginning: `2026-01-31 10:15:02`, `[10:15:02]`, `Jan 31 10:15:02`.
  /^\W?(?:\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d|[A-Z][a-z]{2} [ \d]\d \d\d:\d\d)/,
  /\b(?:ERROR|WARN|WARNING|INFO|DEBUG|TRACE|FATAL)\b/,
  // A file path with at least two folders. URLs do not match.
  /(?:^|[\s"'=(:])(?:~|\.{1,2})?(?:\/[\w.@+-]+){2,}|\b[A-Z]:\\\w/,
  // A shell or Python prompt followed by a command, or a line of a stack trace.
  /^(?:[$#] |>>> |\S+@\S+[$#] |\s*at \S+[(:]|\s*File ")/,
  // Text aligned in columns: a tab, or several spaces that do not follow punctuation.
  /\S\t|[^\s.!?:;,] {2,}\S/,
  // The end or the beginning of a line of code.
  /(?:[{};(]|=>)$|^\s*(?:[}\])]|\/\/|#include|import |def |fn |const |let |return )/,
  // `name=value`, `name()`, `name(a, b)`, `"name": …`, `<tag>` and `snake_case`.
  /(?:^|\s)[\w.]+=\S|\w\((?:\)|[^)]*[,"'=])|^\s*"\w+":|^\s*<\/?\w+|\w_\w/,
];

/** Returns whether a pasted text has several lines, and most of them look like program output or code. */
export function looksLikeCode(text: string): boolean {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  if (lines.length < LINES_MIN || /^\s*```/m.test(text)) return false;
  const found = lines.filter((line) => PATTERNS.some((pattern) => pattern.test(line)));
  return found.length >= lines.length * SHARE_MIN;
}

/** Returns the fence for a code block around `text`. The fence is longer than any run of backticks in the text. */
export function fenceFor(text: string): string {
  const runs = text.match(/`+/g) ?? [];
  return "`".repeat(runs.reduce((longest, run) => Math.max(longest, run.length + 1), 3));
}

/** Returns whether the index `at` lies inside a code block, that is, after an opening fence that is not closed yet. */
export function isInCodeBlock(text: string, at: number): boolean {
  const lines = text.slice(0, at).split("\n");
  return openBlocks(lines).at(-1)?.end === lines.length;
}
