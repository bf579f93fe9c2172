import { describe, expect, test } from "vitest";
import { Roster } from "./roster";

const user = (name: string, away = false) => ({ name, uid: `u-${name}`, ...(away ? { away } : {}) });

describe("the roster of a room", () => {
  test("`sortedByName` lists those who are away last", () => {
    const people = Roster.of([user("zoe"), user("bob", true), user("amy")]);
    expect(people.sortedByName().map(({ name }) => name)).toEqual(["amy", "zoe", "bob"]);
  });

  test("`updated` returns a new roster and does not change the old one", () => {
    const before = Roster.of([user("amy"), user("bob")]);
    const after = before.updated([user("cat"), { ...user("amy"), away: true }], ["u-bob", "nobody"]);
    expect(after.sortedByName().map(({ name }) => name)).toEqual(["cat", "amy"]);
    expect(before.sortedByName().map(({ name }) => name)).toEqual(["amy", "bob"]);
    expect([after.length, after.byUid("u-bob"), after.byUid("u-amy")?.away]).toEqual([2, undefined, true]);
  });
});
