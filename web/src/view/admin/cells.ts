/** Turns the cells of the node's lists into text. */
import type { Cell, ListName } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { clockTime, localClockMs, utcFormat } from "../../text/time";

const TIME_FORMAT = new Intl.DateTimeFormat(undefined, {
  dateStyle: "medium",
  timeStyle: "short",
  timeZone: "UTC",
});
const WEEKDAY = { weekday: "short", day: "numeric", month: "short" } as const;
const WEEKDAY_FORMAT = utcFormat(WEEKDAY);
const WEEKDAY_YEAR_FORMAT = utcFormat({ ...WEEKDAY, year: "numeric" });

/** Within this time from now, a day needs no year. */
const NEAR_MS = 180 * 86_400_000;

/** People read these lists by weekday, and must see their notes, such as a pause, before the many rows. */
export function isTimetable(list?: ListName): boolean {
  return list === "shifts" || list === "pages";
}

export function cellText(cell: Cell | undefined, list?: ListName, nowMs = Date.now()): string {
  if (cell === null || cell === undefined) return "";
  if (typeof cell !== "object") return sanitizeLine(cell.toLocaleString());
  if (Array.isArray(cell)) return sanitizeLine(cell.join(", "));
  if (!("time" in cell)) return sanitizeLine(cell.warning);
  if (!isTimetable(list)) return TIME_FORMAT.format(localClockMs(cell.time));
  const format = Math.abs(cell.time / 1000 - nowMs) < NEAR_MS ? WEEKDAY_FORMAT : WEEKDAY_YEAR_FORMAT;
  return `${format.format(localClockMs(cell.time))}, ${clockTime(cell.time)}`;
}

export function cellTime(cell: Cell | undefined): number | undefined {
  return typeof cell === "object" && cell !== null && "time" in cell ? cell.time : undefined;
}
