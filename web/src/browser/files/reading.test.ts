/** Tests how the web app reads files: with a cookie at its own address, and with the token elsewhere. */
import { beforeEach, describe, expect, test, vi } from "vitest";
import { initialState } from "../../machine/model/state";
import { BOB, MY_UID } from "../../machine/testFrames";
import { currentBridge, HOME, setCurrentBridge } from "../../transport/bridges";
import { OTHER_BRIDGE, TestBrowser } from "../testBrowser";
import { fetchFile, isAnimation } from "./fetchFile";
import { fetchFirstLines } from "./firstLines";
import { clearPass, hasPass, renewPass } from "./pass";
import { whoCanOpen } from "./readers";

const PATH = "files/bob.1/f00/a%20b.txt";
const BEARER = { Authorization: "Bearer token" };
const { signal } = new AbortController();
const state = { ...initialState(), me: { name: "mia", uid: MY_UID }, token: "token" };

let browser: TestBrowser;
beforeEach(() => {
  browser = new TestBrowser();
  browser.listBridges(OTHER_BRIDGE);
});

function serve(body: BodyInit, type = "text/plain", status = 200): void {
  for (const bridge of ["", OTHER_BRIDGE])
    browser.routes[`${bridge}/${PATH}`] = () =>
      new Response(body, { status, headers: { "Content-Type": type } });
}

test.each([
  [HOME, {}],
  [OTHER_BRIDGE, BEARER],
])("%s gets the headers %j", async (bridge, headers) => {
  serve("", "", 404);
  setCurrentBridge(bridge);
  await expect(fetchFile(state, PATH, null)).rejects.toThrow("404");
  await browser.pass(5000);
  expect([browser.fetched.at(-1)?.headers, currentBridge()]).toEqual([headers, bridge]);
});

test("a silent file moves the files to another bridge", async () => {
  browser.routes[`/${PATH}`] = () => new Promise(() => undefined);
  void fetchFile(state, PATH, null);
  await browser.pass(4000);
  expect(currentBridge()).toBe(OTHER_BRIDGE);
});

test.each([
  ["RIFF....WEBPVP8X....\x02", true],
  ["RIFF....WEBPVP8X....\x1dacTL", false],
  ["PNG acTL", true],
  ["GIF89a NETSCAPE2.0", true],
  [`${" ".repeat(4096)}acTL`, false],
])("an image's start says whether it moves (%#)", async (start, moves) => {
  serve(start);
  expect(await isAnimation(state, PATH, signal)).toBe(moves);
  expect(browser.fetched[0]?.headers).toEqual({ Range: "bytes=0-4095" });
});

test.each([
  ["text/plain", "\x1b[31mred\x1b[0m\nplain", ["red", "plain"]],
  ["text/plain; charset=utf-16le", "h\0i\0", ["hi"]],
  ["image/png", "PNG", null],
])("the first lines of %s", async (type, body, lines) => {
  serve(body, type);
  expect(await fetchFirstLines(state, PATH, signal)).toEqual(lines);
  expect(browser.fetched[0]?.headers).toEqual({ Range: "bytes=0-4095" });
});

test("an endless file is read only up to the limit, without half a letter", async () => {
  const cancel = vi.fn();
  serve(
    new ReadableStream({
      pull: (stream) => stream.enqueue(new TextEncoder().encode("€".repeat(1000))),
      cancel,
    }),
  );
  expect(await fetchFirstLines(state, PATH, signal)).toEqual(["€".repeat(1365)]);
  expect(cancel).toHaveBeenCalled();
});

test.each([
  [200, "all"],
  [403, "some"],
  [404, "none"],
])("with the status %i, %s of a room can open a file", async (status, who) => {
  serve("", "", status);
  expect(await whoCanOpen(state, PATH, "&ops")).toBe(who);
  expect(browser.fetched).toMatchObject([
    { method: "HEAD", url: `/${PATH}?readers=%26ops`, headers: BEARER },
  ]);
});

test("a click on a file saves a copy while the web app uses another bridge", async () => {
  class Link extends URL {
    closest = () => this;
  }
  const copy = { click: vi.fn(), href: "" };
  const revoke = vi.spyOn(URL, "revokeObjectURL");
  vi.stubGlobal("Element", Link);
  Object.assign(browser.document, { createElement: () => copy });
  const chat = await browser.open();
  const follows = (path: string, fields = {}) =>
    browser.fire("click", { target: new Link(path, HOME), ...fields });
  expect(follows(PATH)).toBe(true);
  setCurrentBridge(OTHER_BRIDGE);
  expect([follows("help"), follows(PATH)]).toEqual([true, false]);
  await browser.pass();
  expect(chat.state.toasts.map(({ tone }) => tone)).toEqual(["info", "warn"]);
  serve("abc");
  follows(PATH);
  follows(PATH, { defaultPrevented: true });
  await browser.pass(59_000);
  expect([copy, copy.click.mock.calls, revoke.mock.calls]).toMatchObject([{ download: "a b.txt" }, [[]], []]);
  await browser.pass(1000);
  expect(revoke).toHaveBeenCalledWith(copy.href);
});

describe("the cookie", () => {
  beforeEach(async () => {
    clearPass();
    await browser.pass();
    browser.fetched.length = 0;
  });

  test("is asked for once, and renewed at most every five seconds", async () => {
    expect([hasPass(state), hasPass(state)]).toEqual([false, false]);
    await browser.pass(4999);
    await renewPass(state);
    await browser.pass(1);
    expect([hasPass(state), browser.fetched]).toMatchObject([
      true,
      [{ method: "POST", url: "/files/pass", headers: BEARER }],
    ]);
    await renewPass(state);
    expect(browser.fetched).toHaveLength(2);
  });

  test("holds for one user, until they sign out", async () => {
    const next = { ...state, me: BOB };
    await renewPass(state);
    expect(hasPass(next)).toBe(false);
    await browser.pass();
    expect(hasPass(next)).toBe(true);
    clearPass();
    await browser.pass();
    expect(hasPass(next)).toBe(false);
  });

  test("is not asked for without a user, or at another bridge", async () => {
    await renewPass(initialState());
    setCurrentBridge(OTHER_BRIDGE);
    await renewPass(state);
    expect([hasPass(state), hasPass(initialState()), browser.fetched]).toEqual([true, false, []]);
  });
});
