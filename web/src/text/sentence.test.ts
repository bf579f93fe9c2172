import { expect, test } from "vitest";
import { asSentence } from "./sentence";

test.each([
  ["there is no user bob", "There is no user bob"],
  ["a user's name has letters", "A user's name has letters"],
  ["lena was removed from this chat", "lena was removed from this chat"],
  ["bo cannot read #ops", "bo cannot read #ops"],
  ["you cannot read #ops", "You cannot read #ops"],
  ["@oncall rotates", "@oncall rotates"],
  ["#ops is full", "#ops is full"],
])("%s", (text, sentence) => expect(asSentence(text)).toBe(sentence));

test("a known name keeps its spelling before any word", () => {
  expect(asSentence("bo and cy are banned", (word) => word === "bo")).toBe("bo and cy are banned");
});
