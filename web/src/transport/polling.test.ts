import { afterEach, expect, test, vi } from "vitest";
import { HOME } from "./bridges";
import { PollingConnection } from "./polling";

const FRAME = { type: "error", code: "forbidden", message: "größer 🐌" };
const BODY = new TextEncoder().encode(JSON.stringify({ frames: [FRAME] }));

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

/** Sends a request, and answers it with the first `count` bytes of the body, one each second. */
async function trickle(count: number) {
  vi.useFakeTimers();
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  vi.stubGlobal("fetch", async (_: string, { signal }: RequestInit) => {
    signal?.addEventListener("abort", () => void writer.abort());
    return new Response(readable);
  });
  const events = { opened: vi.fn(), received: vi.fn(), progressed: vi.fn(), frame: vi.fn(), closed: vi.fn() };
  new PollingConnection(HOME, events).send({ type: "ping" });
  for (const byte of BODY.subarray(0, count)) {
    await vi.advanceTimersByTimeAsync(1000);
    await writer.write(Uint8Array.of(byte));
  }
  if (count === BODY.length) await writer.close();
  await vi.advanceTimersByTimeAsync(16_000);
  return events;
}

test("a response may take more than a minute while it makes progress", async () => {
  const events = await trickle(BODY.length);
  expect(events.frame).toHaveBeenCalledWith(FRAME);
  expect(events.progressed).toHaveBeenCalled();
  expect(events.closed).not.toHaveBeenCalled();
});

test("a response that stops halfway ends the connection", async () => {
  expect((await trickle(30)).closed).toHaveBeenCalled();
});
