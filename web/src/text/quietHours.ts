/** Reads quiet hours as the terminal client does: see `tests/cases/alerts.json`. */
import { offsetMinutes } from "./zones";

/** Returns hours such as `22-7` in the form `22:00-07:00`, or null if they are invalid or empty. */
export function parseQuietHours(typed: string): string | null {
  const [from, until, ...rest] = typed.split(/[-–]/).map(parseClock);
  return from && until && from !== until && rest.length === 0 ? `${from}-${until}` : null;
}

function parseClock(typed: string): string | null {
  const [, hour, minute = "0"] = /^(\d\d?)(?::(\d\d?))?$/.exec(typed.trim()) ?? [];
  if (hour === undefined || Number(hour) > 23 || Number(minute) > 59) return null;
  return `${hour.padStart(2, "0")}:${minute.padStart(2, "0")}`;
}

/** Returns whether the clocks of `zone` show a time within `hours` at the moment `ms`. */
export function isWithinHours(hours: string, zone: string, ms: number): boolean {
  const [from = "", until = ""] = hours.split("-");
  const clock = clockIn(zone, ms);
  if (clock === null) return false;
  return from <= until ? from <= clock && clock < until : from <= clock || clock < until;
}

/** The formatter of the last zone, because creating one is slow. */
let cached: { zone: string; format: Intl.DateTimeFormat } | undefined;

/** Returns null for a zone that this browser does not know, or a moment beyond the calendar. */
function clockIn(zone: string, ms: number): string | null {
  try {
    // Older browsers do not accept an offset as a time zone.
    const offset = offsetMinutes(zone);
    if (offset !== null) return new Date(ms + offset * 60_000).toISOString().slice(11, 16);
    if (cached?.zone !== zone) {
      const options = { hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZone: zone } as const;
      cached = { zone, format: new Intl.DateTimeFormat("en-GB", options) };
    }
    return cached.format.format(ms);
  } catch {
    return null;
  }
}
