import { beforeEach, expect, test, vi } from "vitest";
import { errorFrame } from "../../machine/testFrames";
import { currentBridge, HOME } from "../../transport/bridges";
import { OTHER_BRIDGE, TestBrowser } from "../testBrowser";
import { type NamedFile, putFile } from "./putFile";

const MIB = 1 << 20;

let browser: TestBrowser;
beforeEach(() => void (browser = new TestBrowser()));

async function start(file: Partial<NamedFile> = {}) {
  const stop = new AbortController();
  const result = putFile(
    { name: "a (1).txt", blob: new Blob(["abc"]), ...file },
    { room: "&ops", nonce: "N1", token: "t" },
    stop.signal,
  );
  await browser.pass();
  return { result, stop };
}

test("a file goes to the bridge with the token, and leaves no timer", async () => {
  const { result } = await start({ blob: new Blob([new Uint8Array(MIB)]) });
  expect(browser.upload).toMatchObject({
    method: "PUT",
    url: `${HOME}/files/a%20%281%29.txt?room=%26ops&nonce=N1`,
    headers: { Authorization: "Bearer t" },
  });
  const link = browser.upload.succeed("has a location");
  expect([await result, vi.getTimerCount()]).toEqual([{ link, warning: "has a location" }, 0]);
});

test.each([
  [204, [undefined, MIB + 1]],
  [413, [undefined]],
])("a large file is announced first, and the status %i decides", async (status, sizes) => {
  await start({ blob: new Blob([new Uint8Array(MIB + 1)]) });
  expect(browser.upload.url).toContain(`&check=${MIB + 1}`);
  browser.upload.end(status);
  await browser.pass();
  expect(browser.uploads.map(({ body }) => body?.size)).toEqual(sizes);
});

test("each failure has its reason", async () => {
  const failures: string[] = [];
  for (const [status, body] of [
    [0],
    [201],
    [413],
    [499],
    [500],
    [403, errorFrame("forbidden", { message: "is it yours?" })],
    [429, errorFrame("rate_limited", { retry_after_ms: 2001 })],
  ] as const) {
    const { result } = await start();
    browser.upload.end(status, body);
    failures.push([status, ...Object.values(await result)].join(" "));
  }
  expect(failures).toMatchInlineSnapshot(`
    [
      "0 cut_off The upload was interrupted. Try again.",
      "201 refused The upload was rejected with the HTTP status 201.",
      "413 refused The file is too large for the proxy in front of this chat.",
      "499 refused The upload was rejected with the HTTP status 499.",
      "500 cut_off The upload was interrupted. Try again.",
      "403 forbidden Is it yours?",
      "429 rate_limited rate_limited.",
    ]
  `);
});

test.each(["", "abc"])(
  "a file with the content %j that the browser cannot read is refused",
  async (content) => {
    const { result } = await start({ blob: new Blob([content]) });
    vi.spyOn(Blob.prototype, "arrayBuffer").mockRejectedValue(new Error("moved"));
    browser.upload.end(0);
    expect(await result).toMatchObject({ code: "refused" });
  },
);

test.each([
  [false, 2],
  [true, 1],
])("a short pause that the node asks for, cancelled: %s, leads to %i attempts", async (cancels, count) => {
  const { stop } = await start();
  browser.upload.end(429, errorFrame("rate_limited", { retry_after_ms: 2000 }));
  await browser.pass(1999);
  expect(browser.uploads).toHaveLength(1);
  if (cancels) stop.abort();
  await browser.pass(1);
  expect(browser.uploads).toHaveLength(count);
});

test("an upload ends two minutes after its last progress", async () => {
  const { result } = await start();
  await browser.pass(10_000);
  browser.upload.upload.onprogress?.({ loaded: 1 });
  await browser.pass(120_000);
  expect(browser.upload.isAborted).toBe(false);
  await browser.pass(500);
  expect(await result).toMatchObject({ code: "cut_off" });
});

test("a silent upload moves to another bridge, once", async () => {
  browser.listBridges(OTHER_BRIDGE);
  await start();
  await browser.pass(4000);
  expect(currentBridge()).toBe(HOME);
  await browser.pass(60_000);
  expect(browser.uploads.map(({ url }) => new URL(url).origin)).toEqual([HOME, OTHER_BRIDGE]);
});

test("a forwarded file names its original", async () => {
  await start({ original: "files/bob.1/f00-3/a.txt" });
  expect(new URL(browser.upload.url).searchParams.get("copy")).toBe("bob.1/f00-3");
});
