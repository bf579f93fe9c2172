import { expect, test } from "vitest";
import { parseReminderTime } from "./reminderTime";
import { resolveSearchDates } from "./searchDates";

const at = (day: number, hour: number, minute = 0) => new Date(2026, 0, day, hour, minute).getTime();
const NOW = at(14, 12);

test.each([
  ["30m", at(14, 12, 30)],
  ["2h", at(14, 14)],
  ["3d", at(17, 12)],
  ["14:00", at(14, 14)],
  ["8:15", at(15, 8, 15)],
  ["Tomorrow", at(15, 9)],
  ["tomorrow 14:00", at(15, 14)],
  ["", null],
  ["0m", null],
  ["24:00", null],
  ["soon", null],
])("a reminder for %j", (typed, expected) => expect(parseReminderTime(typed, NOW)).toBe(expected));

test("`on:` in a search is that day in the reader's time zone", () => {
  const day = `after:${at(13, 0) * 1000 - 1} before:${at(14, 0) * 1000}`;
  expect(resolveSearchDates("on:yesterday version:2 on:never", NOW)).toBe(`${day} version:2 on:never`);
});
