/** Reads a typed day, with or without a time of day. */

export const TIME_OF_DAY = String.raw`\d{1,2}(?::\d{1,2}){1,2}`;

const DATE_TIME = new RegExp(
  String.raw`^(?:(today)|(yesterday)|(\d{4})-(\d{1,2})-(\d{1,2})|(\d{4})(\d\d)(\d\d))(?:(?:T| +)(${TIME_OF_DAY}))?$`,
  "i",
);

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

const pad = (number: number): string => `${number}`.padStart(2, "0");
