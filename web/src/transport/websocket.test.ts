import { beforeEach, expect, test, vi } from "vitest";
import { TestBrowser } from "../browser/testBrowser";
import { HOME } from "./bridges";
import { openWebSocket, probeWebSocket } from "./websocket";

let browser: TestBrowser;
beforeEach(() => void (browser = new TestBrowser()));

function open() {
  const events = { opened: vi.fn(), received: vi.fn(), progressed: vi.fn(), frame: vi.fn(), closed: vi.fn() };
  return { events, connection: openWebSocket(HOME, events) };
}

test("requests go out only while the socket is open, after those for the bridge", async () => {
  const { events, connection } = open();
  const send = vi.spyOn(browser.socket, "send");
  connection.send({ type: "team" });
  await browser.pass();
  connection.send({ type: "ping" });
  connection.close();
  connection.send({ type: "groups" });
  await browser.pass();
  expect(send.mock.calls.map(([text]) => JSON.parse(text).type)).toEqual(["keep_alive", "fitness", "ping"]);
  expect([events.frame.mock.calls, events.closed.mock.calls]).toMatchObject([[[{ type: "connect" }]], []]);
});

test("parts are joined, and an invalid frame only shows that the connection works", () => {
  const { events } = open();
  for (const data of ['+{"ty', '+pe":', '="done"}', '+{"type"', '=:"kept"}', "{", new Blob()])
    browser.socket.onmessage?.({ data });
  expect(events.frame.mock.calls).toEqual([[{ type: "done" }], [{ type: "kept" }]]);
  expect(events.progressed).toHaveBeenCalledTimes(3);
  expect(events.received).toHaveBeenCalledOnce();
});

test("a failure is reported once", () => {
  const { events } = open();
  browser.socket.onerror?.();
  browser.socket.onclose?.();
  expect(events.closed).toHaveBeenCalledOnce();
});

test("a forbidden WebSocket fails after its caller has it", async () => {
  vi.stubGlobal("WebSocket", undefined);
  const { events } = open();
  expect(events.closed).not.toHaveBeenCalled();
  await browser.pass();
  expect(events.closed).toHaveBeenCalledOnce();
});

test("a silent probe is closed", async () => {
  browser.network = "silent";
  const onSuccess = vi.fn();
  await probeWebSocket(HOME, onSuccess, 100);
  await browser.pass(100);
  expect([browser.socket.isClosed, onSuccess.mock.calls]).toEqual([true, []]);
});
