import { describe, expect, test } from "vitest";
import { cpuTimeMs } from "../../cpuTime";
import { Timeline } from "./timeline";
import type { TimelineItem, Message } from "./state";
import { fromWire } from "./wireMessages";
import { wireMessage, wireMessages } from "../testFrames";

const message = (n: number, overrides: Partial<Message> = {}): Message => ({
  ...fromWire(wireMessage(n)),
  ...overrides,
});
const ids = (timeline: Timeline): string[] => [...timeline].map((item) => item.id);

/**
 * Returns the length of a list of `length` rows after applying the splices between the timelines `from` and `to`, as a
 * view does. Returns null if the timeline has already discarded some of these splices.
 */
function lengthAfterSplices(length: number, from: Timeline, to: Timeline): number | null {
  const splices = to.splicesSince(from);
  return splices && splices.reduce((sum, { removed, added }) => sum + added - removed, length);
}

describe("the timeline", () => {
  test("`inserted` puts each message at its position, and records the splices", () => {
    const timeline = Timeline.of([2, 4, 8].map((n) => message(n)));
    const page = [1, 3, 5, 6, 7, 9].map((n) => message(n));
    const merged = timeline.inserted(page);
    expect(ids(merged)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9].map((n) => `bob.${n}`));
    expect(merged.splicesSince(timeline)).toEqual([
      { at: 0, removed: 0, added: 1 },
      { at: 2, removed: 0, added: 1 },
      { at: 4, removed: 0, added: 3 },
      { at: 8, removed: 0, added: 1 },
    ]);
  });

  test("`indexOf` finds an item by its id, even among items with the same time", () => {
    const twins = [1, 2, 3].map((n) => message(n, { id: `twin.${n}`, ts: 5000 }));
    const timeline = Timeline.of([message(4), ...twins, message(6)]);
    expect(ids(timeline).map((id) => timeline.indexOf(id))).toEqual([0, 1, 2, 3, 4]);
    expect(timeline.indexOf("nobody")).toBe(-1);
  });

  test("unsent messages stand last, and `findUnsent` finds them by author and nonce", () => {
    const pending = message(1, { id: "N", nonce: "N", uid: "me", status: "pending", origin: "" });
    const timeline = Timeline.of()
      .inserted([pending])
      .inserted([message(9)]);
    expect(ids(timeline)).toEqual(["bob.9", "N"]);
    expect(timeline.findUnsent("me", "N")).toBe(pending);
    expect(timeline.findUnsent("bob", "9")).toBeUndefined();
  });

  test("`of` sorts the items and removes duplicates", () => {
    const timeline = Timeline.of([message(3), message(1), message(3, { text: "later" }), message(2)]);
    expect(ids(timeline)).toEqual(["bob.1", "bob.2", "bob.3"]);
    expect((timeline.at(2) as Message).text).toBe("later");
  });

  test("a change returns a new object, and `splicesSince` returns the splices in between, or null if there were too many", () => {
    const first = Timeline.of(wireMessages(1, 3).map(fromWire));
    const replaced = first.replaced(first.at(1) as TimelineItem, message(2, { text: "new" }));
    expect([replaced === first, replaced.splicesSince(first)]).toEqual([false, []]);
    let latest = replaced;
    for (let n = 4; n < 40; n++) latest = latest.inserted([message(n)]);
    latest = latest.removed(0, 10);
    expect([lengthAfterSplices(3, replaced, latest), latest.length]).toEqual([29, 29]);
    for (let n = 40; n < 400; n++) latest = latest.inserted([message(n)]);
    expect(latest.splicesSince(first)).toBeNull();
    expect(latest.splicesSince(Timeline.of())).toBeNull();
  });

  test("a timeline of a hundred thousand messages inserts others quickly", () => {
    const timeline = Timeline.of(wireMessages(1000, 101_000).map(fromWire));
    const older = wireMessages(900, 999).map(fromWire);
    const begin = cpuTimeMs();
    let grown = timeline.inserted(older);
    for (let n = 101_001; n <= 102_000; n++) grown = grown.inserted([message(n)]);
    for (let n = 101_001; n <= 102_000; n++) grown.indexOf(`bob.${n}`);
    expect(cpuTimeMs() - begin).toBeLessThan(1000);
    expect(grown.indexOf("bob.102000")).toBe(grown.length - 1);
  });
});
