/** Reads the time of a reminder, in the user's time zone. */

const UNIT_MS: Record<string, number> = { m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/** The words in the longest time, which is `1 d 12 h 30 m`. */
const TIME_WORDS_MAX = 6;

/** `tomorrow` means the morning. */
const MORNING_HOUR = 9;

/**
 * Returns the moment in milliseconds for `30m`, `1h 30m`, `3d`, `1w`, `tomorrow`, `14:00` or `tomorrow 14:00`, or else null.
 * A time of day that has passed means the next day.
 */
export function parseReminderTime(typed: string, nowMs: number): number | null {
  const text = typed.trim().toLowerCase();
  if (/^(?=[1-9])(\d{1,4} ?w ?)?(\d{1,4} ?d ?)?(\d{1,4} ?h ?)?(\d{1,4} ?m)?$/.test(text))
    return [...text.matchAll(/(\d+) ?(.)/g)].reduce(
      (at, [, count, unit = ""]) => at + Number(count) * (UNIT_MS[unit] ?? 0),
      nowMs,
    );
  const [whole, tomorrow, hour = MORNING_HOUR, minute = 0] =
    /^(tomorrow)? *(?:(?:at )?([01]?\d|2[0-3]):([0-5]\d))?$/.exec(text) ?? [];
  if (!whole) return null;
  const now = new Date(nowMs);
  const inDays = (days: number) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, Number(hour), Number(minute)).getTime();
  return inDays(tomorrow || inDays(0) <= nowMs ? 1 : 0);
}

/** Reads the time at the start of a text, and returns it with the rest. */
export function splitTime(typed: string, nowMs: number): { at: number; text: string } | null {
  const words = typed.match(/\s*\S+/g) ?? [];
  for (let count = TIME_WORDS_MAX; count > 0; count--) {
    const when = words.slice(0, count).join("");
    const at = parseReminderTime(when, nowMs);
    const text = typed.slice(when.length).trim();
    if (at === null) continue;
    // Otherwise `3:30 pm` would be a time at night with the text "pm".
    const isCut = !/^\s*\d.*[a-z]$/i.test(when) && /^(at \d|[\d:]*\s*[ap]m(\s|$))/i.test(text);
    return isCut ? null : { at, text };
  }
  return null;
}
