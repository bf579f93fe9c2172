/**
 * Chooses the page that the words after `/ack` or `/resolve` mean. The other clients have the same rule:
 * `tests/cases/page-words.json`.
 */
import type { UrgentMessage } from "../../protocol/generated";
import { linkedMessage } from "../../text/messageLink";
import { isUnacknowledged, isUnresolved, isWaiting, labelsOf, pageName } from "./urgent";

/** A refusal lists this many pages, and counts the others. */
const LISTED_MAX = 10;

const HOUR_US = 3_600_000_000;

const ALPHANUMERIC = /[\p{Alphabetic}\p{N}]/u;
const OUTER_PUNCTUATION = /^[^\p{Alphabetic}\p{N}]+|[^\p{Alphabetic}\p{N}]+$/gu;

/** Words such as "on" and "it" begin too many others, so they have to match whole. */
const SHORT_WORD = /^[a-z0-9]{1,2}$/i;

/** Words such as `1h30` or `hour` are rather meant as a snooze, and an acknowledged page would never ring again. */
const TIME_WORD = /^(\d|(snooze|until|till|later|hours?|minutes?|min)$)/i;

export type Refusal = { listed: UrgentMessage[] } & (
  { reason: "several" | "none" | "no_words" } | { reason: "ended"; ended: UrgentMessage }
);

/**
 * Returns the page to which the command applies, and that has all the words, or that they name by its id or link. The
 * user's `own` pages go before the other `known` ones. Words that fit no page are a remark, as in `/ack on it`, if only
 * one page is the user's. Without words, it is the newest own page that waits, or the only one. The command
 * `defer` is a snooze or a handover, which an acknowledged page can have too.
 */
export function choosePage(
  command: "ack" | "defer" | "resolve",
  typed: string,
  own: UrgentMessage[],
  known: readonly UrgentMessage[],
): { page: UrgentMessage } | Refusal {
  const only = own.length === 1 ? own[0] : undefined;
  if (typed.trim() === "") {
    const page = own.filter(isWaiting).sort((a, b) => b.since - a.since)[0] ?? only;
    return page ? { page } : { reason: "no_words", listed: own };
  }
  const applies = command === "ack" ? isUnacknowledged : isUnresolved;
  const id = linkedMessage(typed) ?? /^[a-z0-9]{4,32}\.[^\s.]+$/.exec(typed.trim())?.[0];
  const words = splitWords(typed);
  // An alert's whole name goes first, or nobody could choose `DiskFull` beside `DiskFullSoon`.
  for (const needsName of [true, false]) {
    const fits = (page: UrgentMessage): boolean =>
      page.id === id ||
      ((!needsName || isNamed(page, words)) &&
        hasWords(`${pageName(page)} ${page.text} ${page.from} ${page.room}`, words));
    const ownFitting = own.filter(fits);
    const fitting = ownFitting.length > 0 ? ownFitting : known.filter(applies).filter(fits);
    const page = fitting.length === 1 ? fitting[0] : onlyOneLabelled(fitting, words);
    if (page) return { page };
    if (fitting.length > 0) return { reason: "several", listed: fitting };
    const ended = known.filter(fits).at(-1);
    if (ended) return { reason: "ended", ended, listed: own };
  }
  const isRemark = id === undefined && !words.some((word) => TIME_WORD.test(word));
  // A snooze or a handover would open a page again that the user has dealt with.
  const wouldReopen = command === "defer" && !own.some(isWaiting);
  if (only && isRemark && !wouldReopen && !hasDeletedRival(only, known)) return { page: only };
  return { reason: "none", listed: own };
}

/** The page about db2 also lists db1 if both are in one group. The word `db1` then means the page whose headline has that label. */
function onlyOneLabelled(fitting: UrgentMessage[], words: string[]): UrgentMessage | undefined {
  if (!fitting.every(labelsOf)) return undefined;
  const labelled = fitting.filter((page) =>
    words.some((word) => hasWords(labelsOf(page)?.split(", ")[0] ?? "", [word])),
  );
  return labelled.length === 1 ? labelled[0] : undefined;
}

/** A deleted page has lost its words, so any words may mean it. */
function hasDeletedRival(page: UrgentMessage, known: readonly UrgentMessage[]): boolean {
  return known.some(({ text, since }) => text === "" && since > page.since - HOUR_US);
}

/** Says why nothing has changed, and lists the pages. Those that look alike have their ids, by which they can be named. */
export function refusalText(refusal: Refusal): string {
  const { listed } = refusal;
  const lines = listed.slice(0, LISTED_MAX).map((page) => {
    const isAlike = listed.some((other) => other !== page && line(other) === line(page));
    return `${line(page)}${isAlike ? `, id ${page.id}` : ""}`;
  });
  if (listed.length > LISTED_MAX) lines.push(`and ${listed.length - LISTED_MAX} more`);
  return [`Nothing changed, because ${reasonText(refusal)}`, ...lines].join("\n");
}

function reasonText(refusal: Refusal): string {
  const count = refusal.listed.length;
  switch (refusal.reason) {
    case "ended":
      return howEnded(refusal.ended);
    case "several":
      return `these words fit ${count} pages.`;
    case "none":
      return "no page has these words.";
    case "no_words":
      return count === 0 ? "you have no open page." : `you have ${count} pages. Add words of one.`;
  }
}

function line(page: UrgentMessage): string {
  return `${stateLabel(page)}: ${pageName(page)} (${page.from} in ${page.room})`;
}

function stateLabel(page: UrgentMessage): string {
  if (isWaiting(page)) return "Waiting";
  if (page.paused_by !== undefined) return `Paused by ${page.paused_by}`;
  const verb = page.rings_at === undefined ? "Acknowledged" : "Snoozed";
  return `${verb} by ${page.acknowledged_by?.name ?? "somebody"}`;
}

function howEnded(page: UrgentMessage): string {
  const { acknowledged_by: person } = page;
  const how =
    person && isUnresolved(page)
      ? `${person.name} has already acknowledged this page`
      : "this page has already ended";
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

function hasWords(text: string, words: string[]): boolean {
  const chars = Array.from(text);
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
