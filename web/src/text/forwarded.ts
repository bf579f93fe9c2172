/**
 * A forwarded message mentions nobody: not its author, and nobody whom its text names. The terminal client and the node
 * follow the same rule (`src/markup/forwarded.rs`).
 */
import type { Inline } from "./inlineMarkdown";
import { LETTER } from "./letters";
import type { Block } from "./markdown";

const HEADING = `Forwarded from (?:${LETTER}|[_.-])*:$`;
const HEADINGS = new RegExp(HEADING, "gmu");
const LAST_HEADING = new RegExp(HEADING, "u");

/** Returns the text with which a message is forwarded. It does not name the message's room, which may be private. */
export function forwardedText(author: string, words: string): string {
  const quoted = words === "" ? [] : words.split("\n").map((line) => `> ${line}`);
  return [`Forwarded from ${author}:`, ...quoted].join("\n");
}

/** Removes each heading such as `Forwarded from ann:`, and the quote that follows it. */
export function withoutForwarded(blocks: Block[]): Block[] {
  return blocks.flatMap((block, at): Block[] => {
    if (block.kind === "paragraph") return [{ ...block, children: block.children.map(withoutHeadings) }];
    return block.kind === "quote" && endsWithHeading(blocks[at - 1]) ? [] : [block];
  });
}

function withoutHeadings(piece: Inline): Inline {
  return piece.kind === "text" ? { ...piece, text: piece.text.replace(HEADINGS, "") } : piece;
}

function endsWithHeading(block: Block | undefined): boolean {
  const last = block?.kind === "paragraph" ? block.children.at(-1) : undefined;
  return last?.kind === "text" && LAST_HEADING.test(last.text);
}
