import { expect, test, vi } from "vitest";
import { loadFormerUser, saveFormerUser } from "./formerUser";
import { DAY_MS, TestBrowser } from "./testBrowser";

test("the browser keeps the way back to a former user for 30 days", () => {
  new TestBrowser();
  const guest = { name: "alice-2", token: "t" };
  saveFormerUser(guest);
  vi.advanceTimersByTime(30 * DAY_MS - 1);
  expect(loadFormerUser()).toEqual(guest);
  vi.advanceTimersByTime(1);
  expect(loadFormerUser()).toBeNull();
});
