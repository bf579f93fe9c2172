import { beforeEach, expect, test } from "vitest";
import { TestBrowser } from "../browser/testBrowser";
import { signOut } from "../machine/session/session";
import { only } from "../machine/testFrames";

let browser: TestBrowser;
beforeEach(() => {
  browser = new TestBrowser();
  browser.network = "silent";
  browser.routes["/send"] = () => new Promise(() => undefined);
});

function answerHttpAfter(ms: number, status = 200): void {
  browser.routes["/bridge"] = () =>
    new Promise((resolve) => setTimeout(resolve, ms, Response.json({}, { status })));
}

const signIns = () => ({
  socket: only("user_join", browser.sent).length,
  polling: browser.fetched.filter(({ url }) => url === "/send").length,
});

test("a quick WebSocket causes no HTTP request", async () => {
  browser.network = "up";
  await browser.open();
  await browser.pass(2000);
  expect([signIns(), browser.fetched]).toEqual([{ socket: 1, polling: 0 }, []]);
});

test.each([300, 500, 1500])("with a round trip of %i ms, the first WebSocket is kept", async (ms) => {
  answerHttpAfter(ms);
  const { state } = await browser.open();
  await browser.pass(3 * ms);
  browser.socket.accept();
  await browser.pass(2500);
  expect(signIns()).toEqual({ socket: 1, polling: 0 });
  expect([browser.sockets.length, state.connection.phase]).toEqual([1, "up"]);
});

test("a WebSocket is kept while a bridge without a node delays its greeting", async () => {
  answerHttpAfter(10, 503);
  await browser.open();
  await browser.pass(1100);
  browser.socket.accept();
  await browser.pass();
  expect(signIns()).toEqual({ socket: 1, polling: 0 });
});

test.each([
  [5000, { socket: 2, polling: 0 }],
  [6500, { socket: 1, polling: 1 }],
])("after a WebSocket has worked, one that is silent for %i ms leads to the sign-ins %j", async (ms, all) => {
  answerHttpAfter(10);
  await browser.open();
  browser.socket.accept();
  await browser.pass();
  browser.socket.onclose?.();
  await browser.pass(ms);
  browser.socket.accept();
  expect(signIns()).toEqual(all);
});

test("if the WebSocket is refused, polling starts at once", async () => {
  browser.network = "refusing";
  const { state } = await browser.open();
  expect([signIns(), state.connection.transport]).toEqual([{ socket: 0, polling: 1 }, "poll"]);
});

test.each([
  [10, 730],
  [100, 1000],
  [500, 2200],
  [4000, 10_200],
])("with a round trip of %i ms, polling replaces a mute WebSocket after %i ms", async (ms, pollsAfterMs) => {
  answerHttpAfter(ms);
  await browser.open();
  browser.socket.readyState = WebSocket.OPEN;
  browser.socket.onopen?.();
  await browser.pass(pollsAfterMs - 1);
  expect(signIns()).toEqual({ socket: 0, polling: 0 });
  await browser.pass(1);
  expect([signIns(), browser.socket.isClosed]).toEqual([{ socket: 0, polling: 1 }, true]);
});

test("a WebSocket that hangs is remembered", async () => {
  answerHttpAfter(10);
  await browser.open();
  await browser.pass(1000);
  expect(browser.saved("socket-hung")).toBe("true");
});

test("a WebSocket that is refused, as in an outage, is not remembered", async () => {
  browser.network = "refusing";
  await browser.open();
  expect(browser.saved("socket-hung")).toBeNull();
});

test("after a visit with a hanging WebSocket, polling starts after 700 ms on the slowest network", async () => {
  answerHttpAfter(4000);
  await browser.open({ "socket-hung": "true" });
  await browser.pass(700);
  expect(signIns()).toEqual({ socket: 0, polling: 1 });
  expect(browser.saved("socket-hung")).toBe("true");
});

test("on another network, a WebSocket is used again and the hanging one is forgotten", async () => {
  browser.network = "up";
  await browser.open({ "socket-hung": "true" });
  await browser.pass(2000);
  expect([signIns(), browser.saved("socket-hung")]).toEqual([{ socket: 1, polling: 0 }, null]);
});

test("a WebSocket that fails late makes the web app poll as soon as HTTP answers", async () => {
  answerHttpAfter(500);
  await browser.open();
  await browser.pass(1000);
  browser.socket.onclose?.();
  await browser.pass(200);
  expect(signIns().polling).toBe(1);
  await browser.pass(2000);
  expect(signIns().polling).toBe(1);
});

test("a WebSocket that fails late ends the attempt if HTTP has failed too", async () => {
  delete browser.routes["/bridge"];
  const { state } = await browser.open();
  await browser.pass(3000);
  browser.socket.onclose?.();
  await browser.pass();
  expect([signIns().polling, state.connection.phase]).toEqual([0, "waiting"]);
});

test("an attempt at a dead machine ends after six seconds", async () => {
  browser.routes["/bridge"] = () => new Promise(() => undefined);
  const { state } = await browser.open();
  await browser.pass(6000);
  expect([signIns().polling, state.connection.phase]).toEqual([0, "waiting"]);
  expect([browser.socket.isClosed, browser.fetched[0]?.signal?.aborted]).toEqual([true, true]);
});

test.each([100, 900, 1500])("a sign-out after %i ms ends the attempt", async (ms) => {
  answerHttpAfter(500);
  const { run } = await browser.open();
  await browser.pass(ms);
  run(signOut);
  await browser.pass(5000);
  expect([signIns().polling, browser.socket.isClosed]).toEqual([0, true]);
});
