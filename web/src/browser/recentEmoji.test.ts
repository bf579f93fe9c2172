import { expect, test } from "vitest";
import { recentEmoji, rememberEmoji } from "./recentEmoji";
import { TestBrowser } from "./testBrowser";

test("the 16 newest emoji are kept, each once", () => {
  const browser = new TestBrowser();
  browser.saveInOtherTab("recent-emoji", "{damaged");
  for (const emoji of ["🚀", "🎉", "🚀"]) rememberEmoji(emoji);
  expect(recentEmoji()).toEqual(["🚀", "🎉"]);
  for (let n = 0; n < 15; n++) rememberEmoji(String.fromCodePoint(0x1f600 + n));
  expect(recentEmoji().slice(15)).toEqual(["🚀"]);
});
