/** Reads the time of a reminder, in the user's time zone. */

const UNIT_MS: Record<string, number> = { m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/** `tomorrow` means the morning. */
const MORNING_HOUR = 9;

/**
 * Returns the moment in milliseconds for `30m`, `2h`, `3d`, `1w`, `tomorrow`, `14:00` or `tomorrow 14:00`, or else null.
 * A time of day that has passed means the next day.
 */
export function parseReminderTime(typed: string, nowMs: number): number | null {
  const text = typed.trim().toLowerCase();
  const [, count, unit = ""] = /^([1-9]\d{0,3}) ?([mhdw])$/.exec(text) ?? [];
  if (count) return nowMs + Number(count) * (UNIT_MS[unit] ?? 0);
  const [whole, tomorrow, hour = MORNING_HOUR, minute = 0] =
    /^(tomorrow)? *(?:([01]?\d|2[0-3]):([0-5]\d))?$/.exec(text) ?? [];
  if (!whole) return null;
  const now = new Date(nowMs);
  const inDays = (days: number) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, Number(hour), Number(minute)).getTime();
  return inDays(tomorrow || inDays(0) <= nowMs ? 1 : 0);
}
