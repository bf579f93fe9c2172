import { expect, test } from "vitest";
import { votersOf } from "./votes";

test("the two answers that an author offers are no votes", () => {
  const question = {
    from: "deploy",
    reactions: { "👍": ["deploy", "bo"], "👎": ["deploy"], "🎉": ["deploy"] },
  };
  expect(["👍", "👎", "🎉"].map((emoji) => votersOf(question, emoji))).toEqual([["bo"], [], ["deploy"]]);
});

test("an author's single thumb counts", () => {
  expect(votersOf({ from: "ann", reactions: { "👍": ["ann"], "👎": ["bo"] } }, "👍")).toEqual(["ann"]);
});
