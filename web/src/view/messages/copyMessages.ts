/** Copies a selection of several messages as text, one line per message, in the format of the command `chat tail`. */
import { isIgnored } from "../../machine/attention/ignoring";
import type { Message, Room, State } from "../../machine/model/state";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { dayNumber } from "../../text/time";

/**
 * The indentation of all lines of a message after the first. Without it, a line of the text could look like another
 * message.
 */
const INDENT = "      ";

/**
 * Replaces the copied text if the selection covers several messages. A selection within one message's text is copied
 * unchanged.
 */
export function copyMessages(event: ClipboardEvent, state: State, room: Room): void {
  const selection = getSelection();
  if (!selection?.rangeCount || !event.clipboardData) return;
  const range = selection.getRangeAt(0);
  const log = event.currentTarget as HTMLElement;
  const selected = [...log.querySelectorAll("article")].filter(
    (article) => selectedText(article, range) !== "",
  );
  const first = selected[0];
  const last = selected.at(-1);
  if (!first || !last || (first === last && textElement(first)?.contains(range.startContainer))) return;
  const messages = messagesBetween(state, room, idOf(first), idOf(last));
  const lines = messages.map((message, at) => {
    const end = at === 0 ? first : at === messages.length - 1 ? last : null;
    const part = end && selectedText(end, range);
    const isWhole = part === null || part === fullText(end);
    return formatMessage(isWhole ? message : { ...message, text: part, edited: null }, Date.now());
  });
  event.clipboardData.setData("text/plain", lines.join("\n"));
  event.preventDefault();
}

/**
 * Returns the messages from `first` to `last`. The function reads them from the timeline, because the document contains
 * only the rows near the view, and a long selection extends beyond these rows.
 */
export function messagesBetween(state: State, { timeline }: Room, first: string, last: string): Message[] {
  return timeline
    .slice(timeline.indexOf(first), timeline.indexOf(last) + 1)
    .filter((item): item is Message => item.kind === "message" && !isIgnored(state, item.from, item.uid));
}

/** Formats a message as `12:04 alice: hello`, with the date unless it is today's. */
export function formatMessage(message: Message, nowMs: number): string {
  const date = new Date(message.ts / 1000);
  const twoDigits = (number: number) => `${number}`.padStart(2, "0");
  const day = `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())} `;
  const time = `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}`;
  const text = message.deleted ? "(deleted)" : sanitizeText(message.text).replaceAll("\n", `\n${INDENT}`);
  const notes = (message.edited === null ? "" : " (edited)") + (message.late ? " (came late)" : "");
  return `${dayNumber(message.ts) === dayNumber(nowMs * 1000) ? "" : day}${time} ${sanitizeLine(message.from)}: ${text}${notes}`;
}

const idOf = (article: HTMLElement) => article.dataset["messageId"] ?? "";

const textElement = (article: Element) => article.querySelector(".message-text, p");

const fullText = (article: Element | null) => (article && textElement(article)?.textContent?.trim()) ?? "";

function selectedText(article: Element, range: Range): string {
  const text = textElement(article);
  if (!text || !range.intersectsNode(text)) return "";
  const part = document.createRange();
  part.selectNodeContents(text);
  if (range.compareBoundaryPoints(Range.START_TO_START, part) > 0)
    part.setStart(range.startContainer, range.startOffset);
  if (range.compareBoundaryPoints(Range.END_TO_END, part) < 0)
    part.setEnd(range.endContainer, range.endOffset);
  return part.toString().trim();
}
