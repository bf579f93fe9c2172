/** Runs `public/notify.js` with stand-ins for the browser. */
import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, test, vi } from "vitest";
import { addNotifications } from "./testNotifications";
import { registerWorker } from "./worker";
import { TestBrowser } from "./testBrowser";

const SOURCE = readFileSync(new URL("../../public/notify.js", import.meta.url), "utf8");

const PAGE_TOKEN = "uid.device.1.PAGE.mac";
const TEST_TOKEN = "uid.device.1..mac";

function startWorker({ copy, locks, answer }: { copy?: object; locks?: object; answer?: Response } = {}) {
  const listeners = new Map<string, (event: object) => void>();
  const titles: string[] = [];
  const buttons: string[][] = [];
  const fetch = vi.fn(
    async (..._request: unknown[]) => answer ?? Response.json({ type: "error", code: "bad_token" }),
  );
  const setAppBadge = vi.fn(async (..._count: number[]) => undefined);
  const subscribe = vi.fn(async () => ({ toJSON: () => ({ endpoint: "new", keys: {} }) }));
  runInNewContext(SOURCE, {
    URL,
    AbortSignal,
    location: { href: "https://chat.example/notify.js" },
    addEventListener: listeners.set.bind(listeners),
    setTimeout: (act: () => void) => act(),
    navigator: { setAppBadge, locks },
    caches: { match: async () => copy && Response.json(copy) },
    fetch,
    registration: {
      pushManager: { getSubscription: async () => null, subscribe },
      getNotifications: async () => [],
      showNotification: async (title: string, { actions = [] }: { actions?: { title: string }[] }) => {
        titles.push(title);
        buttons.push(actions.map((action) => action.title));
      },
    },
  });
  const fire = (type: string, fields = {}) =>
    new Promise((waitUntil) => listeners.get(type)?.({ ...fields, waitUntil }));
  const push = (payload: object) => fire("push", { data: { json: () => payload } });
  const press = (action: string) =>
    fire("notificationclick", {
      action,
      notification: { close: () => undefined, data: { ack: PAGE_TOKEN } },
    });
  return { titles, buttons, fetch, press, setAppBadge, subscribe, fire, push };
}

test("a push puts its count on the app's icon, or a badge without a number; a test puts none", async () => {
  const { push, setAppBadge } = startWorker();
  const notification = { title: "bob", data: { room: "@bob" } };
  for (const app_badge of [3, 0, undefined, -1, "many"]) await push({ notification, app_badge });
  await push({ notification: { title: "Test" } });
  expect(setAppBadge.mock.calls).toEqual([[3], [0], [], [], []]);
});

test("a page can be snoozed from its notification, and a test only acknowledged", async () => {
  const { push, buttons } = startWorker();
  for (const ack of [PAGE_TOKEN, TEST_TOKEN, ""]) await push({ notification: { data: { ack } } });
  expect(buttons).toEqual([["Acknowledge", "30 min"], ["Acknowledge"], []]);
});

test.each(["ack", "snooze"])("the button %s posts the token, and shows nothing more", async (action) => {
  const { press, fetch, titles } = startWorker({ answer: new Response("Done.") });
  await press(action);
  expect(fetch.mock.calls).toMatchObject([
    [{ href: `https://chat.example/${action}` }, { body: PAGE_TOKEN }],
  ]);
  expect(titles).toEqual([]);
});

test.each([404, 503])(
  "a snooze that fails with %d says so, and offers both buttons again",
  async (status) => {
    const { press, titles, buttons } = startWorker({ answer: new Response("No.", { status }) });
    await press("snooze");
    expect([titles, buttons]).toEqual([["Not snoozed"], [["Acknowledge", "30 min"]]]);
  },
);

test("a push is shown although a frozen tab holds the lock", async () => {
  const { push, titles } = startWorker({ locks: { request: () => Promise.reject(new Error("timeout")) } });
  await push({ notification: { title: "bob" } });
  expect(titles).toEqual(["bob"]);
});

test("the worker says once that notifications have stopped if the node refuses the new subscription", async () => {
  const { fire, titles } = startWorker({ copy: { token: "ended", endpoint: "old" } });
  await fire("pushsubscriptionchange");
  expect(titles).toEqual(["Notifications have stopped"]);
});

test("the worker does not subscribe for a user who has signed out", async () => {
  const { fire, titles, subscribe } = startWorker();
  await fire("pushsubscriptionchange");
  expect([titles, subscribe.mock.calls]).toEqual([[], []]);
});

test.each([
  ["activated", "fulfilled"],
  ["redundant", "rejected"],
])("beside another chat's worker, the web app registers its own, which ends as %s", async (state, status) => {
  const browser = new TestBrowser();
  const { worker, serviceWorker } = addNotifications(browser);
  const installing = Object.assign(new EventTarget(), { state: "installing" });
  worker.scope = "http://localhost/other/";
  serviceWorker.register.mockResolvedValue({ installing });
  const results = Promise.allSettled([registerWorker()]);
  await browser.pass();
  Object.assign(installing, { state }).dispatchEvent(new Event("statechange"));
  expect(await results).toMatchObject([{ status }]);
});
