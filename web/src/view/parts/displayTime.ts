/**
 * Formats times and days reactively: views that use these functions update at midnight and when the computer's time
 * zone changes.
 */
import { createSignal } from "solid-js";
import { clockTime, dayName, dayNumber } from "../../text/time";

const CHECK_EVERY_MS = 1000;

const [calendar, setCalendar] = createSignal("");

const checkCalendar = () => {
  const now = Date.now();
  setCalendar(`${dayNumber(now * 1000)} ${new Intl.DateTimeFormat().resolvedOptions().timeZone}`);
};
checkCalendar();
setInterval(checkCalendar, CHECK_EVERY_MS);

export function formatClock(ts: number): string {
  calendar();
  return clockTime(ts);
}

export function formatDay(ts: number): string {
  calendar();
  return dayName(ts, Date.now());
}

export function isNewDay(before: number, ts: number): boolean {
  calendar();
  return dayNumber(before) !== dayNumber(ts);
}

/** Returns the time of day, after a short form of the day unless that is today. */
export function formatMoment(ts: number): string {
  const clock = formatClock(ts);
  const day = dayName(ts, Date.now(), true);
  return day === "Today" ? clock : `${day}, ${clock}`;
}
