/** Finds a time or a person among the words after `/ack`. The other clients have the same rule: `tests/cases/ack-words.json`. */
import { parseFutureTime } from "../../text/times";

/** The words in the longest time, which is `1 d 12 h 30 m`. */
const TIME_WORDS_MAX = 6;

const WORD_BEFORE_TIME = /^(for|in|at|until|till)$/i;

/** A snooze until a time as it was typed, or a handover to a name without its `@`. */
export type Deferral = { type: "snooze"; until: string } | { type: "hand_over"; to: string };

export interface AckWords {
  /** The other words, which choose the page or are a remark. */
  page: string;
  deferral: Deferral | undefined;
}

/**
 * Returns the refusal if the words ask for more than one thing, or have a time without a unit. A time or a name counts
 * wherever it stands, because a page that is acknowledged instead never rings again.
 */
export function parseAckWords(typed: string): AckWords | string {
  const rest: string[] = typed.match(/\S+/g) ?? [];
  const page: string[] = [];
  const deferrals: Deferral[] = [];
  while (rest[0] !== undefined) {
    const word = rest[0];
    const previous = page.at(-1) ?? "";
    const timeLength = countTimeWords(rest, previous);
    const taken = withoutPunctuation(rest.splice(0, timeLength || 1).join(" "));
    if (/^@./.test(word)) {
      deferrals.push({ type: "hand_over", to: taken.slice(1) });
      if (previous.toLowerCase() === "to") page.pop();
    } else if (timeLength > 0) {
      deferrals.push({ type: "snooze", until: taken });
      if (WORD_BEFORE_TIME.test(previous)) page.pop();
    } else page.push(word);
  }
  if (deferrals.length > 1) return "Nothing changed. Give one time, such as 30m, or one person, such as @bo.";
  if (deferrals.length === 0 && isTimeWithoutUnit(page))
    return "Nothing changed. Write a time with its unit, such as 30m, or as 08:00.";
  return { page: page.join(" "), deferral: deferrals[0] };
}

/** `30` and `until 8` could fit a page by its address or its time of day. */
function isTimeWithoutUnit(words: string[]): boolean {
  const leading = words.at(-2);
  return /^\d\d?$/.test(words.at(-1) ?? "") && (leading === undefined || WORD_BEFORE_TIME.test(leading));
}

/** Returns the number of words in the longest time with which `words` begin. */
function countTimeWords(words: string[], previous: string): number {
  // Otherwise `mon`, the beginning of `monitor`, would be a weekday.
  const mayBeginTime =
    /^(\d|tomorrow$)/i.test(withoutPunctuation(words[0] ?? "")) || /^(until|till)$/i.test(previous);
  if (!mayBeginTime) return 0;
  for (let count = Math.min(words.length, TIME_WORDS_MAX); count > 0; count--)
    // Any date is later than 0, so the node can say that one has passed.
    if (parseFutureTime(withoutPunctuation(words.slice(0, count).join(" ")), 0) !== null) return count;
  return 0;
}

function withoutPunctuation(word: string): string {
  return word.replace(/[,.;!?]+$/, "");
}
