import { describe, expect, test } from "vitest";
import type { PresenceChange } from "../../machine/model/state";
import { describeChanges, joinNames } from "./noticeText";

const change = (name: string, kind: PresenceChange["kind"]): PresenceChange => ({
  user: { name, uid: name },
  kind,
});

describe("the notices of who has joined and left", () => {
  test("what happened last stands at the end", () => {
    const doraLeft = change("dora", "left");
    const olgaJoined = change("olga", "online");
    expect(describeChanges([doraLeft, olgaJoined])).toBe("dora left · olga joined");
    expect(describeChanges([olgaJoined, doraLeft])).toBe("olga joined · dora left");
    expect(describeChanges([doraLeft, olgaJoined, change("emil", "left")])).toBe(
      "olga joined · dora and emil left",
    );
  });

  test("guests come online and go offline", () => {
    expect(describeChanges([change("dora", "offline"), change("olga", "online")])).toBe(
      "dora went offline · olga joined",
    );
  });

  test("new and former members are named", () => {
    const changes = [change("dora", "removed"), change("emil", "added")];
    expect(describeChanges(changes)).toBe("dora is not a member any more · emil is a member now");
    expect(describeChanges([...changes, change("olga", "added")])).toBe(
      "dora is not a member any more · emil and olga are members now",
    );
  });

  test("of many people, five are named", () => {
    const changes = ["a", "b", "c", "d", "e", "f", "g"].map((name) => change(name, "online"));
    expect(describeChanges(changes)).toBe("a, b, c, d, e and 2 more joined");
  });
});

test("a Hebrew name does not decide the direction of a list of names", () => {
  expect(joinNames(["דנה", "bob"])).toBe("\u2068דנה\u2069 and bob");
});
