/**
 * Finds the code blocks of a text by their fences, the lines of backticks around them. The terminal client follows the
 * same rule (`src/protocol/texts/fences.rs`), and `tests/cases/open-fences.json` has the cases.
 */

/** Matches an opening fence: the markers of quotes and list items with the indentation, the backticks, and the rest. */
const FENCE = /^((?: *(?:[>*-]|\d+\.) )*[ \t]{0,8})(`{3,})([^`]*)$/;

/** The name of a language after the backticks of a code block. Any other text there is the first line of code. */
const LANGUAGE = /^[\w+#.-]{0,24}$/;

export interface CodeBlock {
  /** The beginning of the block's other lines, up to the last `>`. It is empty outside of a quote. */
  quotes: string;
  /** Null if the text after the backticks is code. */
  language: string | null;
  /** The line that closes the block. */
  closing: string;
  /** The index of the first line after the block. */
  end: number;
  /** If false, the block has ended with the text or with its quote. */
  isClosed: boolean;
}

/** Returns the code block that begins in this line. Its closing fence may stand at the end of the last line of code. */
export function codeBlockAt(lines: string[], at: number): CodeBlock | null {
  const [, markers = "", ticks, info = ""] = FENCE.exec(lines[at] ?? "") ?? [];
  if (ticks === undefined) return null;
  // The other lines of a list item have spaces in place of its marker.
  const prefix = markers.replace(/[^>\t]/g, " ");
  const depth = quoteDepth(prefix);
  let end = at + 1;
  let isClosed = false;
  for (; !isClosed && end < lines.length && quoteDepth(lines[end] ?? "") >= depth; end++)
    isClosed = (lines[end] ?? "").trimEnd().endsWith(ticks);
  return {
    quotes: /^.*> /.exec(prefix)?.[0] ?? "",
    language: LANGUAGE.test(info.trim()) ? info.trim() : null,
    closing: prefix + ticks,
    end,
    isClosed,
  };
}

/**
 * Adds the closing fence to each code block that lacks it. Readers would otherwise take the code for Markdown, and the
 * names in it for mentions. A fence without any code stays as it is.
 */
export function closeFences(text: string): string {
  const lines = text.trimEnd().split("\n");
  const open = openBlocks(lines).filter(({ start, end, language }) => end > start + 1 || language === null);
  for (const { end, closing } of open.toReversed()) lines.splice(end, 0, closing);
  return open.length === 0 ? text : lines.join("\n");
}

/** Returns the code blocks that lack a closing fence, each with the index of its first line. */
export function openBlocks(lines: string[]): (CodeBlock & { start: number })[] {
  const open = [];
  let afterLastBlock = 0;
  for (let start = 0; start < lines.length;) {
    const block = codeBlockAt(lines, start);
    if (block && !block.isClosed && !isPaired(block, lines.slice(afterLastBlock, block.end)))
      open.push({ ...block, start });
    start = block?.end ?? start + 1;
    if (block) afterLastBlock = start;
  }
  return open;
}

/**
 * Returns whether these lines have an even number of the block's fences. As in Slack, the writer has then put the other
 * one within a line, and the text after them is no code.
 */
function isPaired({ closing }: CodeBlock, lines: string[]): boolean {
  const ticks = closing.slice(closing.indexOf("`"));
  const count = lines.join("\n").split(ticks).length - 1;
  return count % 2 === 0;
}

function quoteDepth(line: string): number {
  return (/^[> \t]*/.exec(line)?.[0] ?? "").split(">").length - 1;
}
