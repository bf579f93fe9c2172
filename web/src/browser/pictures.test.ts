import { beforeEach, expect, test } from "vitest";
import { only } from "../machine/testFrames";
import { loadPicture, pictureOf } from "./pictures";
import type { Chat } from "./runtime";
import { TestBrowser } from "./testBrowser";

let browser: TestBrowser;
let chat: Chat;

beforeEach(async () => {
  browser = new TestBrowser();
  chat = await browser.open();
  browser.node.override("picture", ({ type, user }) => ({ type, uid: user.slice(1), data: `of ${user}` }));
});

/** Returns the number of requests so far. */
async function load(uids: string[], ms = 0): Promise<number> {
  for (const uid of uids) loadPicture(chat.run, uid, 1);
  await browser.pass(ms);
  return only("picture", browser.sent).length;
}

test("a picture is fetched once, and holds until it changes", async () => {
  expect([await load(["bob", "bob"]), pictureOf("bob", 1), pictureOf("bob", 2)]).toEqual([
    1,
    "of =bob",
    undefined,
  ]);
});

test("the browser saves the last 40 pictures", async () => {
  const uids = Array.from({ length: 41 }, (_, n) => `u${n}`);
  await load(uids);
  expect(Object.keys(JSON.parse(browser.saved("pictures") ?? ""))).toEqual(uids.slice(1));
});

test("a missing picture is not saved", async () => {
  browser.node.override("picture", ({ type }) => ({ type, uid: "gus" }));
  expect([await load(["gus"]), await load(["gus"]), browser.saved("pictures")]).toEqual([1, 1, null]);
});

test.each([
  ["rate_limited", [1, 2, 4]],
  ["forbidden", [1, 1, 2]],
] as const)("only a temporary error is retried, and a view may ask again: %s", async (code, counts) => {
  browser.node.refuse("picture", code);
  expect([await load(["lena"], 1999), await load([], 1), await load(["lena"], 2000)]).toEqual(counts);
});
