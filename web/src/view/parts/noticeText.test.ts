import { describe, expect, test } from "vitest";
import type { PresenceChange } from "../../machine/model/state";
import { describeChanges } from "./noticeText";

const change = (name: string, kind: PresenceChange["kind"]): PresenceChange => ({
  user: { name, uid: name },
  kind,
});

describe("the notices of who has joined and left", () => {
  test("what happened last stands at the end", () => {
    const [doraLeft, olgaJoined] = [change("dora", "left"), change("olga", "joined")];
    expect(describeChanges([doraLeft, olgaJoined], false)).toBe("dora left · olga joined");
    expect(describeChanges([olgaJoined, doraLeft], false)).toBe("olga joined · dora left");
    expect(describeChanges([doraLeft, olgaJoined, change("emil", "left")], false)).toBe(
      "olga joined · dora and emil left",
    );
  });

  test("members of a private room come online and go offline", () => {
    expect(describeChanges([change("dora", "left"), change("olga", "joined")], true)).toBe(
      "dora went offline · olga came online",
    );
  });

  test("new and former members are named", () => {
    const changes = [change("dora", "removed"), change("emil", "added")];
    expect(describeChanges(changes, true)).toBe("dora is not a member any more · emil is a member now");
    expect(describeChanges([...changes, change("olga", "added")], true)).toBe(
      "dora is not a member any more · emil and olga are members now",
    );
  });

  test("of many people, five are named", () => {
    const changes = ["a", "b", "c", "d", "e", "f", "g"].map((name) => change(name, "joined"));
    expect(describeChanges(changes, false)).toBe("a, b, c, d, e and 2 more joined");
  });
});
