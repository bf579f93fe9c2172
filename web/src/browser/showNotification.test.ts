import { beforeEach, expect, test, vi } from "vitest";
import { TestClient } from "../machine/testClient";
import { closeNotifications, requestPermission, showNotification } from "./showNotification";
import { TestBrowser } from "./testBrowser";
import { addNotifications } from "./testNotifications";

const EFFECT = { type: "notify", tag: "bob ops", room: "ops", title: "bob in ops", body: "@mia" } as const;

let browser: TestBrowser;
let fake: ReturnType<typeof addNotifications>;
let client: TestClient;

beforeEach(() => {
  browser = new TestBrowser();
  fake = addNotifications(browser);
  client = TestClient.inLobby();
});

const notify = (fields = {}) => showNotification({ ...EFFECT, ...fields }, client.run);

function breakWorker(): void {
  fake.serviceWorker.getRegistration.mockResolvedValue(undefined);
  fake.serviceWorker.register.mockRejectedValue(new Error("forbidden"));
}

test("a burst of messages alerts once, and a later or an urgent message alerts again", () => {
  for (const tag of ["bob ops", "ann ops"]) notify({ tag });
  for (const ms of [20_000, 1]) {
    vi.advanceTimersByTime(ms);
    notify();
  }
  notify({ isUrgent: true });
  expect(fake.shown).toMatchObject([
    { tag: "bob ops", renotify: true },
    { tag: "ann ops", renotify: true },
    { tag: "bob ops", renotify: false },
    { tag: "bob ops", renotify: true },
    { renotify: true, requireInteraction: true },
  ]);
  expect(fake.shown[0]).not.toHaveProperty("requireInteraction");
});

test("a click opens the room", () => {
  notify();
  fake.shown[0]?.onclick?.();
  expect([client.state.current, fake.shown[0]?.isClosed]).toEqual(["ops", true]);
  expect(window.focus).toHaveBeenCalled();
});

test("a room's notifications are closed, also the pushed ones", async () => {
  const pushed = { data: { room: "ops" }, close: vi.fn() };
  fake.worker.getNotifications.mockResolvedValue([pushed]);
  notify();
  notify({ tag: "bob tea", room: "tea" });
  await closeNotifications((room) => room === "ops");
  expect(fake.shown.map(({ isClosed }) => isClosed)).toEqual([true, false]);
  expect(pushed.close).toHaveBeenCalled();
});

test("where the web app may not show a notification, the worker does, if there is one", async () => {
  fake.Notification.needsWorker = true;
  notify();
  await browser.pass();
  expect(fake.worker.showNotification.mock.calls).toMatchObject([[EFFECT.title, { body: "@mia" }]]);
  breakWorker();
  notify();
  await browser.pass();
  expect(client.state.notify).toBe("unavailable");
});

test.each([
  { answer: "granted", needsWorker: false, hasWorker: false, setting: "on" },
  { answer: "granted", needsWorker: true, hasWorker: true, setting: "on" },
  { answer: "granted", needsWorker: true, hasWorker: false, setting: "unavailable" },
  { answer: "denied", needsWorker: true, hasWorker: true, setting: "blocked" },
  { answer: "default", needsWorker: false, hasWorker: true, setting: "off" },
])("asking for the permission: %j", async ({ answer, needsWorker, hasWorker, setting }) => {
  Object.assign(fake.Notification, { permission: "default", needsWorker });
  fake.Notification.requestPermission.mockImplementation(async () => (fake.Notification.permission = answer));
  if (!hasWorker) breakWorker();
  expect(await requestPermission()).toBe(setting);
});

test("asking again shows no empty notification, and a browser may have none at all", async () => {
  breakWorker();
  expect([await requestPermission(), fake.shown]).toEqual(["on", []]);
  Reflect.deleteProperty(globalThis, "Notification");
  expect(await requestPermission()).toBe("unavailable");
});
