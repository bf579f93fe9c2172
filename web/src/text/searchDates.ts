/**
 * Interprets the dates in a search query in the reader's time zone; the server would interpret them in UTC. The test
 * cases in `tests/cases/search-dates.json` define the rule, for the web app and for the terminal client.
 */

/**
 * The smallest timestamp that the server accepts in a search, in microseconds: 12 January 1970. The server takes a
 * smaller number, such as 20260131, for a calendar date.
 */
const SEARCH_TS_MIN = 1_000_000_000_000;

const TIME_OF_DAY = String.raw`\d{1,2}(?::\d{1,2}){1,2}`;

/**
 * Matches one token of a query: a quoted phrase, a word, or a `before:`, `after:` or `on:` filter with its value. The value is
 * a quoted text, a date followed by a time, or a word.
 */
const QUERY_PART = new RegExp(
  String.raw`(before:|after:|on:)(?:["“”„]([^"“”„]*)(?:["“”„]|$)|([^\s:"“”„][^\s:]*\s+${TIME_OF_DAY})(?!\S)|(\S*))|["“”„][^"“”„]*(?:["“”„]|$)|[^\s"“”„]+`,
  "gi",
);

const DATE_TIME = new RegExp(
  String.raw`^(?:(today)|(yesterday)|(\d{4})-(\d{1,2})-(\d{1,2})|(\d{4})(\d\d)(\d\d))(?:(?:T| +)(${TIME_OF_DAY}))?$`,
  "i",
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

/**
 * Returns the moment at which the typed day or time begins in the reader's time zone, in milliseconds since the epoch.
 * Returns null if the day or time does not exist.
 */
export function parseDateTime(text: string, nowMs: number): number | null {
  const found = DATE_TIME.exec(text);
  if (!found) return null;
  const [, today, yesterday, ...rest] = found;
  const [year, month, day] = (rest[0] ? rest : rest.slice(3)).map(Number) as [number, number, number];
  const [hour = 0, minute = 0, second = 0] = rest[6]?.split(":").map(Number) ?? [];
  if (hour > 23 || minute > 59 || second > 59) return null;
  const now = new Date(nowMs);
  if (today || yesterday) {
    const date = now.getDate() - (yesterday ? 1 : 0);
    return new Date(now.getFullYear(), now.getMonth(), date, hour, minute, second).getTime();
  }
  // Rejects dates such as 30 February. The check uses UTC, because daylight saving time can skip local midnight.
  if (new Date(Date.UTC(year, month - 1, day)).toISOString().slice(5, 10) !== `${pad(month)}-${pad(day)}`)
    return null;
  return new Date(year, month - 1, day, hour, minute, second).getTime();
}

const clamp = (ts: number): number => Math.max(SEARCH_TS_MIN, Math.min(Number.MAX_SAFE_INTEGER, ts));

const pad = (number: number): string => `${number}`.padStart(2, "0");
