/**
 * Reads the lengths of time and the future times that people type, in the user's time zone. `src/protocol/texts/times.rs`
 * does the same for the other programs, and both are tested with `tests/cases/times.json`.
 */
import { parseDateTime } from "./dateTime";

/** Each unit's spellings and seconds, the longest first. A month and a year have their greatest lengths. */
const UNITS: [RegExp, number][] = [
  [/^y(rs?|ears?)?$/, 366 * 86_400],
  [/^mo(nth)?s?$/, 31 * 86_400],
  [/^w(ks?|eeks?)?$/, 7 * 86_400],
  [/^d(ays?)?$/, 86_400],
  [/^h(rs?|ours?)?$/, 3600],
  [/^m(ins?|inutes?)?$/, 60],
  [/^s(ecs?|econds?)?$/, 1],
];

const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];

/** The words in the longest time, which is `in 1 d 12 h 30 m`. */
const TIME_WORDS_MAX = 7;

/** A time in milliseconds, and the text that was typed with it. */
interface TimedText {
  at: number;
  text: string;
}

/** Returns the count and the unit's seconds for each part of a length such as `1h 30m`. A wrong unit is NaN. */
function partsOf(typed: string): [count: number, unit: number][] {
  const text = typed.trim().toLowerCase();
  if (!/^(\d{1,7}(\.\d+)? *[a-z]+(,? +(?=\d)|(?=\d)|$))+$/.test(text)) return [];
  return [...text.matchAll(/([\d.]+) *([a-z]+)/g)].map(([, count = "", name = ""]) => {
    const unit = UNITS.find(([spelling]) => spelling.test(name))?.[1] ?? NaN;
    return [Number(count), count.includes(".") && unit > 3600 ? NaN : unit];
  });
}

/** Reads a length such as `90s`, `1h 30m`, `1.5 hours` or `2 weeks`. */
export function parseSeconds(typed: string): number | null {
  const parts = partsOf(typed);
  const seconds = parts.reduce((sum, [count, unit]) => sum + count * unit, 0);
  return parts.length === 0 || Number.isNaN(seconds) ? null : Math.floor(seconds);
}

/** Like `parseSeconds`, and a last number without a unit means minutes, as in `90` and `1h30`. */
export function parseMinutes(typed: string): number | null {
  const seconds = parseSeconds(`${typed}m`) ?? parseSeconds(typed);
  return seconds === null ? null : Math.ceil(seconds / 60);
}

/** Reads how long a pause lasts: `90`, `for 2 hours`, `until 18:00` or `off`, which is 0. */
export function parsePause(typed: string, nowMs: number): number | null {
  const end = /^until /i.test(typed) ? parseFutureTime(typed.slice("until ".length), nowMs) : null;
  if (end !== null) return Math.ceil((end - nowMs) / 60_000);
  return /^off$/i.test(typed) ? 0 : parseMinutes(typed.replace(/^for /i, ""));
}

/**
 * Splits off the minutes at the start of a text, such as `10`, `1h 30m` or `2 hours`. In `5 days of spam`, the days
 * belong to the text.
 */
export function splitMinutes(typed: string): [minutes: number, text: string] | null {
  const [, first = "", rest = "", second = "", reason = ""] = /^(\S*)\s*((\S*)\s*([^]*))/.exec(typed) ?? [];
  const isLength =
    second.length > 1 && parseSeconds(`${first} ${second}`) !== null && !reason.startsWith("of ");
  const minutes = parseMinutes(isLength ? `${first} ${second}` : first);
  return minutes === null ? null : [minutes, isLength ? reason : rest];
}

/**
 * Reads a length from now on, the next `14:00`, or a day such as `tomorrow`, `monday` or `2027-03-22` with or without a
 * time of day. Returns null for a time that has passed.
 */
export function parseFutureTime(typed: string, nowMs: number): number | null {
  const text = with24Hours(typed.trim().toLowerCase());
  const seconds = parseSeconds(text.replace(/^in /, ""));
  if (seconds !== null) return seconds > 0 ? nowMs + seconds * 1000 : null;
  const [whole, day = "", time = "09:00"] =
    /^(?:(?:on )?([^\s:]+)(?:\s+|$))??(?:(?:at )?(\d\d?(?::\d\d?){1,2}))?$/.exec(text) ?? [];
  if (!whole) return null;
  const today = new Date(nowMs);
  const weekday = WEEKDAYS.findIndex((name) => day.length >= 3 && name.startsWith(day));
  const ahead = (weekday + 7 - today.getDay()) % 7;
  const offsets = weekday >= 0 ? [ahead, ahead + 7] : { "": [0, 1], tomorrow: [1] }[day];
  const noon = (days: number) => new Date(today.getFullYear(), today.getMonth(), today.getDate() + days, 12);
  const moments = Array.isArray(offsets)
    ? offsets.map((days) => parseDateTime(`today ${time}`, noon(days).getTime()))
    : [parseDateTime(`${day} ${time}`, nowMs)];
  return moments.find((at) => at !== null && at > nowMs) ?? null;
}

function with24Hours(text: string): string {
  return text.replace(
    /(?<=^| )(0?[1-9]|1[0-2])(:\d\d)? ?([ap])m$/,
    (_, hour: string, minutes = ":00", half: string) =>
      `${(Number(hour) % 12) + (half === "p" ? 12 : 0)}${minutes}`,
  );
}

/** Splits a text into the longest beginning that is a future time, and the rest. */
export function splitTime(typed: string, nowMs: number): TimedText | null {
  const words = typed.match(/\s*\S+/g) ?? [];
  const lengthIn = (count: number) => words.slice(0, count).join("").replace(/^in /i, "");
  const isShort = (count: number) => /^[\d wdhm]*$/i.test(lengthIn(count));
  let found: (TimedText & { count: number }) | null = null;
  for (let count = 1; count <= Math.min(words.length, TIME_WORDS_MAX); count++) {
    const units = partsOf(lengthIn(count)).map(([, unit]) => unit);
    const isFalling = units.every((unit, index) => unit < (units[index - 1] ?? Infinity));
    // In `1h 3D printing` and `1d 5 minutes of rest`, the text begins after the first word.
    if (found && units.length > 0 && (!isFalling || isShort(found.count) !== isShort(count))) continue;
    const at = parseFutureTime(words.slice(0, count).join(""), nowMs);
    if (at !== null) found = { at, text: words.slice(count).join("").trim(), count };
  }
  // Otherwise `15:30 pm` would be a time with the text "pm".
  const isCut = /^(at \d|[\d:]*\s*[ap]m(\s|$))/i.test(found?.text ?? "");
  return found && (!isCut || parseSeconds(lengthIn(found.count)) !== null) ? found : null;
}

/** Like `splitTime`, and also reads Slack's forms: `me in 20 minutes to TEXT`, and `me to TEXT in 20 minutes`. */
export function splitReminder(typed: string, nowMs: number): TimedText | null {
  if (!typed.startsWith("me ")) return splitTime(typed, nowMs);
  const rest = typed.slice("me ".length);
  const atStart = splitTime(rest, nowMs);
  let found = atStart;
  for (const { index } of atStart ? [] : rest.matchAll(/ /g)) {
    const at = parseFutureTime(rest.slice(index), nowMs);
    if (at !== null) found ??= { at, text: rest.slice(0, index) };
  }
  // In `at 14:00 tomorrow` and `every monday`, only a part of the time would be understood.
  const neighbour = found?.text.split(" ").at(atStart ? 0 : -1) ?? "";
  if (
    /^(every|next|and|at|noon|morning|afternoon|evening|night)$/.test(neighbour) ||
    parseFutureTime(neighbour, nowMs) !== null
  )
    return null;
  return found && { at: found.at, text: found.text.replace(/^to /, "") };
}
