/** Converts Markdown to plain text for one-line excerpts, and provides the whole-word matcher for mentions. */
import { findMentions, isAddress } from "./findMentions";
import { withoutForwarded } from "./forwarded";
import { sanitizeText } from "./sanitize";
import type { Inline } from "./inlineMarkdown";
import { parseMarkdown, type Block, type ListItem } from "./markdown";

export function toPlainText(blocks: Block[]): string {
  return blocks.map(blockText).join("\n");
}

/** Removes the block quotes at the start of a message, unless the message contains nothing else. */
export function skipQuotes(blocks: Block[]): Block[] {
  return blocks.slice(
    Math.max(
      0,
      blocks.findIndex((block) => block.kind !== "quote"),
    ),
  );
}

function blockText(block: Block): string {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return block.children.map(inlineText).join("");
    case "code":
      return block.text;
    case "quote":
      return toPlainText(block.children);
    case "list":
      return block.items.map((item) => `${itemSign(item)} ${toPlainText(item.children)}`).join("\n");
    case "table":
      return block.rows
        .map((row) => row.map((cell) => cell.map(inlineText).join("")).join(" | "))
        .join(";\n");
  }
}

function itemSign({ number, done }: ListItem): string {
  const task = done === null ? "" : done ? "[✓]" : "[ ]";
  return number === "" ? task || "•" : `${number}. ${task}`.trimEnd();
}

function inlineText(piece: Inline): string {
  return "children" in piece ? piece.children.map(inlineText).join("") : piece.text;
}

/** Returns the number of lines that a block has before it is wrapped. */
export function countLines(block: Block): number {
  return blockText(block).split("\n").length;
}

/** Returns the parts of a text that can mention somebody: all but code, links and forwarded messages. */
export function mentionableTexts(blocks: Block[]): string[] {
  return proseOf(withoutForwarded(blocks));
}

function proseOf(nodes: (Block | Inline)[]): string[] {
  return nodes.flatMap((node) => {
    if (node.kind === "list") return node.items.flatMap((item) => proseOf(item.children));
    if (node.kind === "table") return proseOf(node.rows.flat(2));
    if (node.kind === "code" || node.kind === "link") return [];
    return "children" in node ? proseOf(node.children) : [node.text];
  });
}

/** Returns whether a text has the name as a whole word, outside code and links. */
export function mentionsName(text: string, name: string): boolean {
  const hasMention = (piece: string) => findMentions(piece, name).length > 0;
  // Checks the raw text first. This is cheap, and most messages then need no parsing.
  return hasMention(text) && mentionableTexts(parseMarkdown(sanitizeText(text))).some(hasMention);
}

/** Returns whether a line of the text begins with the name and a colon or a comma, outside code and links. */
export function addressesName(text: string, name: string): boolean {
  if (findMentions(text, name).length === 0) return false;
  const prose = mentionableTexts(parseMarkdown(sanitizeText(text))).join("\n");
  return findMentions(prose, name).some((range) => isAddress(prose, range));
}
