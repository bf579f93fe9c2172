/**
 * Chooses the page that the words after `/ack` or `/resolve` mean. The other clients have the same rule:
 * `tests/cases/page-words.json`.
 */
import type { UrgentMessage } from "../../protocol/generated";
import { linkedMessage } from "../../text/messageLink";
import { isWaiting, pageName } from "./urgent";

/** A refusal lists this many pages, and counts the others. */
const LISTED_MAX = 10;

const HOUR_US = 3_600_000_000;

const ALPHANUMERIC = /[\p{Alphabetic}\p{N}]/u;
const OUTER_PUNCTUATION = /^[^\p{Alphabetic}\p{N}]+|[^\p{Alphabetic}\p{N}]+$/gu;

/** Words such as "on" and "it" begin too many others, so they have to match whole. */
const SHORT_WORD = /^[a-z0-9]{1,2}$/i;

export type Refusal = { listed: UrgentMessage[] } & (
  { reason: "several" | "none" } | { reason: "ended"; ended: UrgentMessage }
);

/**
 * Returns the waiting page that has all the words, or that they name by its id or link. `own` has the pages that the
 * command takes without words, which go before the other `known` ones. Words that fit no page are a remark, as in
 * `/ack on it`, if only one page is the user's.
 */
export function choosePage(
  typed: string,
  own: UrgentMessage[],
  known: UrgentMessage[],
): { page: UrgentMessage } | Refusal {
  const id = linkedMessage(typed) ?? /^[a-z0-9]{4,32}\.[^\s.]+$/.exec(typed.trim())?.[0];
  const words = splitWords(typed);
  // An alert's whole name goes first, or nobody could choose `DiskFull` beside `DiskFullSoon`.
  for (const needsName of [true, false]) {
    const fits = (page: UrgentMessage): boolean =>
      page.id === id || (hasWords(page, words) && (!needsName || isNamed(page, words)));
    const ownFitting = own.filter(fits);
    const fitting = ownFitting.length > 0 ? ownFitting : known.filter(isWaiting).filter(fits);
    const [first] = fitting;
    if (first) return fitting.length === 1 ? { page: first } : { reason: "several", listed: fitting };
    const ended = known.filter(fits).at(-1);
    if (ended) return { reason: "ended", ended, listed: own };
  }
  const [only] = own;
  if (only && own.length === 1 && id === undefined && !hasDeletedRival(only, known)) return { page: only };
  return { reason: "none", listed: own };
}

/** A deleted page has lost its words, so any words may mean it. */
function hasDeletedRival(page: UrgentMessage, known: UrgentMessage[]): boolean {
  return known.some(({ text, since }) => text === "" && since > page.since - HOUR_US);
}

/** Says why nothing has changed, and lists the pages. Those that look alike have their ids, by which they can be named. */
export function refusalText(refusal: Refusal): string {
  const { listed } = refusal;
  const why =
    refusal.reason === "ended"
      ? howEnded(refusal.ended)
      : refusal.reason === "several"
        ? `these words fit ${listed.length} pages.`
        : "no page has these words.";
  const line = (page: UrgentMessage): string => `${pageName(page)} (${page.from} in ${page.room})`;
  const lines = listed.slice(0, LISTED_MAX).map((page) => {
    const isAlike = listed.some((other) => other !== page && line(other) === line(page));
    return `Waiting: ${line(page)}${isAlike ? `, id ${page.id}` : ""}`;
  });
  if (listed.length > LISTED_MAX) lines.push(`and ${listed.length - LISTED_MAX} more`);
  return [`Nothing changed, because ${why}`, ...lines].join("\n");
}

function howEnded(page: UrgentMessage): string {
  const { acknowledged_by: person } = page;
  const how = person ? `${person.name} has already acknowledged this page` : "this page has already ended";
  return `${how}: ${pageName(page)}`;
}

/** Drops the punctuation around each word, such as quotes or the `#` of a room. */
function splitWords(text: string): string[] {
  return text
    .split(/\s+/)
    .map((word) => word.replace(OUTER_PUNCTUATION, ""))
    .filter((word) => word !== "");
}

function isNamed(page: UrgentMessage, words: string[]): boolean {
  const name = splitWords(pageName(page))[0]?.toLowerCase();
  return words.some((word) => word.toLowerCase() === name);
}

function hasWords({ text, from, room }: UrgentMessage, words: string[]): boolean {
  const chars = Array.from(`${text} ${from} ${room}`);
  return words.length > 0 && words.every((word) => chars.some((_, at) => standsAt(chars, at, word)));
}

/**
 * A word may be the beginning of a longer one, or of one of its parts: `cert` and `expiry` both fit `CertExpiry`. But
 * `db1` does not fit `db10`.
 */
function standsAt(chars: string[], at: number, word: string): boolean {
  const typed = Array.from(word);
  if (!typed.every((char, offset) => chars[at + offset]?.toLowerCase() === char.toLowerCase())) return false;
  const next = chars[at + typed.length] ?? "";
  const beginsWord = !ALPHANUMERIC.test(chars[at - 1] ?? "");
  if (SHORT_WORD.test(word)) return beginsWord && !ALPHANUMERIC.test(next);
  const beginsPart = !/[\p{Lowercase}0-9]/u.test(chars[at] ?? "");
  const splitsNumber = /\d$/.test(word) && /\d/.test(next);
  return (beginsWord || beginsPart) && !splitsNumber;
}
