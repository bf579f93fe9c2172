import { expect, test } from "vitest";
import { isRightToLeft } from "./direction";
import { joinNames } from "./noticeText";

test.each([
  ["השרת db7 נפל", true],
  ["🔥 3 خوادم", true],
  ["db7 נפל", false],
  ["٣ servers", false],
  ["", false],
])("the first letter of %j decides its direction", (text, expected) =>
  expect(isRightToLeft(text)).toBe(expected),
);

test("a Hebrew name does not decide the direction of a list of names", () => {
  expect(joinNames(["דנה", "bob"])).toBe("\u2068דנה\u2069 and bob");
});
