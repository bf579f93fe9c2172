import { afterEach, expect, test, vi } from "vitest";
import { loadFormerUser, saveFormerUser } from "./formerUser";

const DAY_MS = 24 * 3600 * 1000;

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("the browser keeps the way back to a former user for 30 days", () => {
  const stored = new Map<string, string>();
  vi.stubGlobal("localStorage", {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => stored.set(key, value),
  });
  vi.useFakeTimers();
  const guest = { name: "alice-2", token: "t" };
  saveFormerUser(guest);
  vi.advanceTimersByTime(30 * DAY_MS - 1);
  expect(loadFormerUser()).toEqual(guest);
  vi.advanceTimersByTime(1);
  expect(loadFormerUser()).toBeNull();
});
