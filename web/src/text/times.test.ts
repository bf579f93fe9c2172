import { readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { wordsOf } from "../machine/commands/commandParts";
import { resolveSearchDates } from "./searchDates";
import { parseMinutes, parsePause, parseSeconds, splitMinutes, splitReminder } from "./times";

const cases = JSON.parse(
  readFileSync(new URL("../../../tests/cases/times.json", import.meta.url), "utf8"),
) as {
  seconds: [string, number | null][];
  minutes: [string, number | null][];
  pauses: [string, number | null][];
  silences: [string, number | null, string | null][];
  reminders: [string, string?, string?][];
  lists: [string, string[]][];
};

const moment = (local: string) => new Date(local.replace(" ", "T")).getTime();
const now = () => moment("2027-03-24 10:00");

beforeEach(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterEach(() => void vi.unstubAllEnvs());

test.each(cases.seconds)("the length %j", (typed, seconds) => expect(parseSeconds(typed)).toBe(seconds));

test.each(cases.minutes)("the minutes %j", (typed, minutes) => expect(parseMinutes(typed)).toBe(minutes));

test.each(cases.pauses)("the pause %j", (typed, minutes) => expect(parsePause(typed, now())).toBe(minutes));

test.each(cases.silences)("the minutes and the reason in %j", (typed, minutes, reason) =>
  expect(splitMinutes(typed) ?? [null, null]).toEqual([minutes, reason]),
);

test.each(cases.reminders.map(([typed, time, text]) => ({ typed, time, text })))(
  "the reminder $typed",
  ({ typed, time, text }) => {
    const read = splitReminder(typed, now());
    expect([read?.at, read?.text]).toEqual([time && moment(time), text]);
  },
);

test.each(cases.lists)("the list %j", (typed, names) => expect(wordsOf(typed)).toEqual(names));

test("`on:` in a search is that day in the reader's time zone", () => {
  const day = `after:${moment("2027-03-23 00:00") * 1000 - 1} before:${moment("2027-03-24 00:00") * 1000}`;
  expect(resolveSearchDates("on:yesterday version:2 on:never", now())).toBe(`${day} version:2 on:never`);
});
