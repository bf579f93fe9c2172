import { describe, expect, test } from "vitest";
import type { PersonInfo, Rank } from "../../protocol/generated";
import { actionsOn } from "./personActions";

const person = (rank?: Rank, removed = false): PersonInfo => ({
  name: "bob",
  uid: "bob",
  seen: 1,
  removed,
  ...(rank ? { rank } : {}),
});

describe("what one may do about a person", () => {
  test("guests and members may do nothing, and nobody acts on an equal", () => {
    for (const own of [undefined, "guest", "member"] as const) expect(actionsOn(person(), own)).toEqual([]);
    expect(actionsOn(person("administrator"), "administrator")).toEqual([]);
    expect(actionsOn(person("owner"), "administrator")).toEqual([]);
    expect(actionsOn(person("owner"), "owner")).toEqual([]);
  });

  test("administrators remove people of a lower rank and let them in again", () => {
    const muting = ["mute_ten_minutes", "mute_hour", "mute_day"];
    const actions = ["new_password", ...muting, "remove"];
    expect(actionsOn(person(), "administrator")).toEqual(actions);
    expect(actionsOn(person("member"), "administrator")).toEqual(["rename", ...actions]);
    expect(actionsOn(person("member", true), "administrator")).toEqual(["let_in"]);
  });

  test("administrators unmute only people who are muted", () => {
    expect(actionsOn(person(), "administrator")).not.toContain("unmute");
    expect(actionsOn({ ...person(), muted: 1 }, "administrator")).toContain("unmute");
  });

  test("an app has no password and no rank", () => {
    expect(actionsOn({ ...person(), app: true }, "owner")).toEqual(["remove"]);
  });

  test("owners appoint members, because only they have a password", () => {
    expect(actionsOn(person(), "owner")).not.toContain("appoint");
    expect(actionsOn(person("member"), "owner")).toContain("appoint");
    expect(actionsOn(person("administrator"), "owner")).toContain("dismiss");
  });
});
