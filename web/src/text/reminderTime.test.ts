import { expect, test } from "vitest";
import { parseReminderTime, splitTime } from "./reminderTime";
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

test.each(["tomorrow 3pm", "3:30 pm lunch", "tomorrow at 3 call"])(
  "%j is rejected, and not read as another time",
  (typed) => expect(splitTime(typed, NOW)).toBeNull(),
);

test.each([
  ["1h 30m check", at(14, 13, 30), "check"],
  ["1h 3D printing", at(14, 13), "3D printing"],
  ["20m pm the lead", at(14, 12, 20), "pm the lead"],
  ["tomorrow at 14:00 call", at(15, 14), "call"],
])("%j has a time and a text", (typed, time, text) =>
  expect(splitTime(typed, NOW)).toEqual({ at: time, text }),
);
