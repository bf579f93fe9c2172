import { expect, test } from "vitest";
import { isRightToLeft } from "./direction";

test.each([
  ["השרת db7 נפל", true],
  ["🔥 3 خوادم", true],
  ["db7 נפל", false],
  ["٣ servers", false],
  ["", false],
])("the first letter of %j decides its direction", (text, expected) =>
  expect(isRightToLeft(text)).toBe(expected),
);
