import { readFileSync } from "node:fs";
import { afterEach, describe, expect, test, vi } from "vitest";
import { ulid } from "../browser/nonce";
import { sanitizeLine, sanitizeText } from "./sanitize";
import { resolveSearchDates } from "./searchDates";
import { clockTime, dayName, fullTime, isoTime } from "./time";

afterEach(() => vi.unstubAllEnvs());

describe("text from other users", () => {
  test("`sanitizeText` removes control characters and keeps the visible text", () => {
    expect(sanitizeText("a\u0007b\u001b[31mc\u009bd\u202ee\u2066f\u200bg\ufeff")).toBe("ab[31mcdefg");
    expect(sanitizeText("one\r\ntwo\tthree")).toBe("one\ntwo\tthree");
    expect(sanitizeText("Word\vand\u2028others\rbreak lines so")).toBe("Word\nand\nothers\nbreak lines so");
    expect(sanitizeLine("one\ntwo")).toBe("one two");
    expect(sanitizeText("👨‍👩‍👧 नमस्ते مرحبا")).toBe("👨‍👩‍👧 नमस्ते مرحبا");
    expect(sanitizeText("क्‍ष می‌خواهم 🏳️‍🌈 1️⃣ 🏴󠁧󠁢󠁷󠁬󠁳󠁿")).toBe("क्‍ष می‌خواهم 🏳️‍🌈 1️⃣ 🏴󠁧󠁢󠁷󠁬󠁳󠁿");
  });

  test("`sanitizeLine` removes invisible characters, so that no name looks like another", () => {
    for (const hidden of [
      "\u200b",
      "\u200c",
      "\u200d",
      "\u00ad",
      "\u034f",
      "\u3164",
      "\u2060",
      "\ufeff",
      "\u202e",
    ])
      expect(sanitizeLine(`${hidden}al${hidden}ice${hidden}`), hidden.charCodeAt(0).toString(16)).toBe(
        "alice",
      );
    expect(sanitizeLine(`a${"\u0301".repeat(100)}b`)).toBe(`a${"\u0301".repeat(6)}b`);
  });
});

describe("times", () => {
  test("times from a broken clock cause no error", () => {
    for (const ts of [0, -1e30, 1e30, Number.NaN, Number.MAX_SAFE_INTEGER]) {
      expect(isoTime(ts)).toMatch(/Z$/);
      expect(fullTime(ts)).not.toBe("");
      expect(dayName(ts, 1_763_800_000_000)).not.toBe("");
    }
  });

  test("`clockTime` returns the right minute, even though it caches the last one", () => {
    const minute = 60_000_000;
    const asked = [0, 0, minute - 1, minute, 0, 61 * minute].map(clockTime);
    expect(asked[1]).toBe(asked[0]);
    expect(asked[2]).toBe(asked[0]);
    expect(asked[3]).not.toBe(asked[0]);
    expect(asked[4]).toBe(asked[0]);
    expect(new Set(asked).size).toBe(3);
  });

  test.each([
    ["2026-03-10T12:00Z", "2026-03-10T01:00Z", "Today"],
    ["2026-03-10T12:00Z", "2026-03-09T01:00Z", "Yesterday"],
    // Half past midnight in Berlin, after the clocks went forward on Sunday.
    ["2026-03-29T22:30Z", "2026-03-29T10:00Z", "Yesterday"],
    ["2026-03-29T22:30Z", "2026-03-28T20:00Z", "Saturday"],
    // Half past eleven in the evening of the Sunday on which the clocks went back.
    ["2026-10-25T22:30Z", "2026-10-24T18:00Z", "Yesterday"],
    ["2026-10-25T22:30Z", "2026-10-24T22:30Z", "Today"],
  ])("at %s in Berlin %s is %s", (now, then, name) => {
    vi.stubEnv("TZ", "Europe/Berlin");
    expect(dayName(Date.parse(then) * 1000, Date.parse(now))).toContain(name);
  });

  test("times follow the machine's time zone when it changes", () => {
    const noon = Date.parse("2026-12-19T12:00Z") * 1000;
    const shown = ["Europe/Berlin", "Asia/Tokyo", "Asia/Kathmandu"].map((zone) => {
      vi.stubEnv("TZ", zone);
      return [clockTime(noon), fullTime(noon)];
    });
    expect(shown[0]?.[0]).toMatch(/^(13:00|1:00 PM)/);
    expect(shown[1]?.[0]).toMatch(/^(21:00|9:00 PM)/);
    expect(shown[2]?.[1]).toMatch(/(17:45|5:45):00/);
  });
});

test("nonces rise with time and are 26 characters of Crockford's alphabet", () => {
  const low = new Uint8Array(16);
  const high = new Uint8Array(16).fill(255);
  expect(ulid(1_763_800_000_000, high)).toMatch(/^[0-9A-HJKMNP-TV-Z]{26}$/);
  expect(ulid(1_763_800_000_000, high) < ulid(1_763_800_000_001, low)).toBe(true);
});

interface DatesTable {
  now: string;
  /** For each zone, pairs of a typed query and the query that is sent. */
  zones: Record<string, [string, string][]>;
}

describe("dates in a search are days in the reader's time zone", () => {
  const path = new URL("../../../tests/cases/search-dates.json", import.meta.url);
  const table = JSON.parse(readFileSync(path, "utf8")) as DatesTable;
  test.each(Object.entries(table.zones))("%s", (zone, cases) => {
    vi.stubEnv("TZ", zone);
    for (const [typed, wire] of cases)
      expect(resolveSearchDates(typed, Date.parse(table.now)), typed).toBe(wire);
  });
});
