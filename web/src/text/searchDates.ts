/**
 * Interprets the dates in a search query in the reader's time zone; the server would interpret them in UTC. The test
 * cases in `tests/cases/search-dates.json` define the rule, for the web app and for the terminal client.
 */
import { parseDateTime, TIME_OF_DAY } from "./dateTime";

/**
 * The smallest timestamp that the server accepts in a search, in microseconds: 12 January 1970. The server takes a
 * smaller number, such as 20260131, for a calendar date.
 */
const SEARCH_TS_MIN = 1_000_000_000_000;

/**
 * Matches one token of a query: a quoted phrase, a word, or a `before:`, `after:` or `on:` filter with its value. The value is
 * a quoted text, a date followed by a time, or a word.
 */
const QUERY_PART = new RegExp(
  String.raw`(before:|after:|on:)(?:["“”„]([^"“”„]*)(?:["“”„]|$)|([^\s:"“”„][^\s:]*\s+${TIME_OF_DAY})(?!\S)|(\S*))|["“”„][^"“”„]*(?:["“”„]|$)|[^\s"“”„]+`,
  "gi",
);

/**
 * Replaces the dates and times after `before:` and `after:` with microseconds since the epoch, and `on:` with
 * both. Invalid dates stay as typed, so that the server refuses them.
 */
export function resolveSearchDates(query: string, nowMs: number): string {
  return query.replace(
    QUERY_PART,
    (typed: string, filter?: string, quoted?: string, timed?: string, word?: string) => {
      if (filter === undefined) return typed;
      const phrase = quoted ?? timed?.replace(/\s+/, " ");
      const at = parseDateTime(phrase ?? word ?? "", nowMs);
      if (at === null) return phrase === undefined ? typed : `${filter}"${phrase}"`;
      // The server's `after:` is exclusive. Subtracting one microsecond makes it include the typed moment itself.
      if (!/^o/i.test(filter)) return filter + clamp(at * 1000 - Number(/^a/i.test(filter)));
      const day = new Date(at);
      const midnight = (days: number) =>
        new Date(day.getFullYear(), day.getMonth(), day.getDate() + days).getTime() * 1000;
      return `after:${clamp(midnight(0) - 1)} before:${clamp(midnight(1))}`;
    },
  );
}

const clamp = (ts: number): number => Math.max(SEARCH_TS_MIN, Math.min(Number.MAX_SAFE_INTEGER, ts));
