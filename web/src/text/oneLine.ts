/** Puts a message's text on one line, for excerpts. */
import { parseMarkdown } from "./markdown";
import { toPlainText, skipQuotes } from "./plainText";

/** Returns a message's text on one line, without Markdown. */
export function toOneLine(text: string): string {
  return toPlainText(parseMarkdown(text)).replace(/\s+/g, " ");
}

/** Returns a message's text on one line, without Markdown and without its leading block quotes. */
export function toPreview(text: string): string {
  return toPlainText(skipQuotes(parseMarkdown(text))).replace(/\s+/g, " ");
}
