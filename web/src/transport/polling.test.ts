import { expect, test, vi, describe } from "vitest";
import { HOME } from "./bridges";
import { PollingConnection } from "./polling";
import { sessionFrame } from "../machine/testFrames";
import { TestBrowser } from "../browser/testBrowser";

const FRAME = { type: "error", code: "forbidden", message: "größer 🐌" };
const BODY = new TextEncoder().encode(JSON.stringify({ frames: [FRAME] }));

/** Sends a request, and answers it with the first `count` bytes of the body, one each second. */
async function trickle(count: number) {
  const { routes } = new TestBrowser();
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  routes["/send"] = ({ signal }) => {
    signal?.addEventListener("abort", () => void writer.abort());
    return new Response(readable);
  };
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

describe("a session", () => {
  /** Signs in at a bridge that answers the polls in this way, and fails all later ones. */
  function signIn(...polls: Response[]) {
    const browser = new TestBrowser();
    browser.routes["/send"] = () => Response.json({ frames: [{ ...sessionFrame(1), poll: "secret" }] });
    browser.routes["/poll"] = () => polls.shift() ?? Response.error();
    const events = {
      opened: vi.fn(),
      received: vi.fn(),
      progressed: vi.fn(),
      frame: vi.fn(),
      closed: vi.fn(),
    };
    const connection = new PollingConnection(HOME, events);
    connection.send({ type: "user_join", token: "token", re: 1 });
    const requests = (method: string) => browser.fetched.filter((request) => request.method === method);
    return { browser, events, connection, requests };
  }

  test("sends its sign-in alone, and then batches", async () => {
    const { browser, connection, requests } = signIn();
    for (let n = 0; n < 17; n++) connection.send({ type: "ping" });
    await browser.pass();
    expect(requests("POST").map(({ body }) => (body as unknown[]).length)).toEqual([2, 16, 1]);
    expect(requests("POST")[1]?.headers).toMatchObject({ Authorization: "Bearer secret" });
  });

  test("cancels its running poll after it is closed", async () => {
    const { browser, connection, requests } = signIn();
    browser.routes["/poll"] = () => new Promise(() => undefined);
    await browser.pass();
    connection.close();
    expect(requests("GET")[0]?.signal?.aborted).toBe(false);
    await browser.pass(600);
    expect(requests("GET")[0]?.signal?.aborted).toBe(true);
  });

  test("repeats a failed poll from the same position, and ends after five failures", async () => {
    const { browser, events, requests } = signIn(Response.json({ frames: [FRAME], next: 7 }));
    await browser.pass(2000);
    expect(requests("GET").map(({ url }) => url)).toEqual([
      "/poll?after=0&wait=4",
      "/poll?after=7&wait=4",
      ...Array(4).fill("/poll?after=7&wait=0"),
    ]);
    expect(events.frame).toHaveBeenLastCalledWith(FRAME);
    expect(events.closed).toHaveBeenCalledOnce();
  });

  test("ends at once if the bridge has forgotten it", async () => {
    const { browser, events } = signIn(Response.json({}, { status: 401 }));
    await browser.pass();
    expect(events.closed).toHaveBeenCalledOnce();
  });

  test.each(["during", "after"])(
    "is ended at the bridge if the web app closes it %s the sign-in",
    async (when) => {
      const { browser, connection, requests } = signIn();
      if (when === "after") await browser.pass();
      connection.close();
      await browser.pass(9000);
      // The next connection may still be joining its rooms.
      expect(requests("POST")).toHaveLength(1);
      await browser.pass(1000);
      expect(requests("POST").slice(1)).toMatchObject([
        { body: [{ type: "quit" }], headers: { Authorization: "Bearer secret" } },
      ]);
    },
  );

  test("that the web app has ended itself is not ended twice", async () => {
    const { browser, connection, requests } = signIn();
    await browser.pass();
    browser.routes["/send"] = () =>
      Response.json({ frames: [{ type: "disconnect", reason: "quit", message: "good-bye" }] });
    connection.send({ type: "quit" });
    connection.close();
    await browser.pass(10_000);
    expect(requests("POST").slice(1)).toMatchObject([{ body: [{ type: "quit" }] }]);
  });

  test("whose polls have failed is ended at the bridge too", async () => {
    const { browser, requests } = signIn();
    await browser.pass(12_000);
    expect(requests("POST").slice(1)).toMatchObject([{ body: [{ type: "quit" }] }]);
  });

  test("that is refused gets the error as the answer to its sign-in", async () => {
    const { browser, events } = signIn();
    browser.routes["/send"] = () => Response.json({ ...FRAME, re: 1 }, { status: 403 });
    await browser.pass();
    expect(events.frame.mock.calls).toEqual([[{ ...FRAME, re: 1 }]]);
  });

  test("whose address the bridge refuses counts as a failed connection, and not as a ban", async () => {
    const { browser, events } = signIn();
    browser.routes["/send"] = () => Response.json(FRAME, { status: 403 });
    await browser.pass();
    expect([events.frame.mock.calls, events.closed.mock.calls]).toEqual([[], [[]]]);
  });
});
