/** Tests notifications and Web Push in the running web app. */
import { createRoot } from "solid-js";
import { beforeEach, describe, expect, test } from "vitest";
import { pausedUntil } from "../machine/attention/alertRules";
import { unseenCount } from "../machine/attention/mentions";
import { toggleNotify, turnNotifyOn, onNotifyPermission } from "../machine/attention/notifications";
import { submitComposer } from "../machine/commands/slashCommands";
import { changeDraft } from "../machine/messages/composer";
import { initialAlerts } from "../machine/model/alertState";
import { currentRoom, unreadCount } from "../machine/model/state";
import { markAsRead } from "../machine/rooms/catchingUp";
import { openRoom } from "../machine/rooms/rooms";
import { AWAY_AFTER_MS } from "../machine/session/hiddenTab";
import { BOB, MY_UID, only, ORIGIN, PHONE, sessionFrame } from "../machine/testFrames";
import { HOME } from "../transport/bridges";
import { watchAlerts } from "./alerts";
import { isInstalled, needsHomeScreen, repairPush } from "./push";
import { loadPushCopy, savePushCopy } from "./pushCopy";
import type { Chat } from "./runtime";
import { showNotification } from "./showNotification";
import { TestBrowser } from "./testBrowser";
import { addNotifications } from "./testNotifications";

let browser: TestBrowser;
let fake: ReturnType<typeof addNotifications>;
let chat: Chat;
let stopWatching: () => void;

beforeEach(() => {
  browser = new TestBrowser();
  fake = addNotifications(browser);
  const { notify } = browser.node;
  notify.key = "-_8B";
  // A target's id is the end of its address.
  browser.node.override("notify_target", ({ id, on, url = "", text = "open" }) => {
    if (on === false) notify.targets = notify.targets.filter((target) => target.id !== id);
    else notify.targets.push({ id: url.slice(-1), kind: "web", name: "push.example", text });
    return { ...notify, target: url.slice(-1) };
  });
});

async function open(saved = {}): Promise<void> {
  chat = await browser.open(saved);
  stopWatching = createRoot((dispose) => (watchAlerts(chat), dispose));
  await browser.pass();
}

/** As in a real browser, the saved settings are loaded before the node answers. */
async function openThenConnect(saved = {}): Promise<void> {
  browser.network = "refusing";
  await open(saved);
  await browser.reconnect();
}

function comeBack(): Promise<void> {
  browser.show(false);
  browser.show(true);
  return browser.pass();
}

/** Submits a line, and returns the note that it leaves at the composer. */
async function submit(line: string): Promise<string | undefined> {
  chat.run(changeDraft, line);
  chat.run(submitComposer, "n1");
  await browser.pass();
  return currentRoom(chat.state)?.note?.text;
}

const targets = () => browser.node.notify.targets.map(({ id, text }) => `${id} ${text}`);

test("the web app knows its address and its device, and registers the worker after a second", async () => {
  browser.media = ["(pointer: coarse)"];
  fake.serviceWorker.getRegistration.mockResolvedValue(undefined);
  await open();
  expect(chat.state).toMatchObject({ webUrl: `${HOME}/`, isPhone: true, notify: "off" });
  expect(fake.serviceWorker.register).not.toHaveBeenCalled();
  await browser.pass(1000);
  expect(fake.serviceWorker.register).toHaveBeenCalledWith(`${HOME}/notify.js`);
  fake.serviceWorker.onmessage({ data: { room: "ops" } });
  expect(chat.state.current).toBe("ops");
});

test("without a service worker, notifications work without Web Push", async () => {
  delete browser.navigator["serviceWorker"];
  await open();
  chat.run(toggleNotify);
  await browser.pass();
  expect([chat.state.notify, browser.saved("push")]).toEqual(["on", null]);
});

test("saved settings hold for their user, and follow other tabs until the sign-out", async () => {
  const paused = (pausedUntil: number) => JSON.stringify({ uid: MY_UID, stored: {}, local: { pausedUntil } });
  browser.network = "silent";
  await open({ alerts: paused(1), push: JSON.stringify({ uid: MY_UID }) });
  expect(chat.state.alerts).toMatchObject({ local: { pausedUntil: 1 }, push: { uid: MY_UID } });
  browser.saveInOtherTab("alerts", paused(2));
  expect(pausedUntil(chat.state)).toBe(2);
  browser.saveInOtherTab("push", JSON.stringify({ uid: MY_UID, id: "7" }));
  expect(chat.state.alerts.push?.id).toBe("7");
  chat.run(({ state }) => ([state.me, state.alerts.targets] = [{ ...BOB }, [PHONE]]));
  expect(chat.state.alerts).toEqual(initialAlerts());
  stopWatching();
  expect(browser.saved("alerts")).toBeNull();
});

test("notifications that have turned out not to work stay unavailable", async () => {
  await open();
  chat.run(onNotifyPermission, "unavailable");
  await comeBack();
  expect(chat.state.notify).toBe("unavailable");
});

test("a guest's quiet hours stay in the browser, and outlast a reload", async () => {
  browser.node.isMember = false;
  await open({ member: null });
  expect(await submit("/quiet 22-7")).toContain("Saved only on this device.");
  await openThenConnect({ member: null });
  expect(await submit("/quiet")).toContain("Quiet hours: 22:00-07:00");
});

test("a muted room counts only mentions after a reload, until /mute ends that", async () => {
  browser.node.room("busy");
  await open({ rooms: JSON.stringify(["lobby", "busy"]) });
  expect(await submit("/mute busy")).toContain("Muted busy.");
  await browser.pass(1000);

  await open();
  browser.post(1, { room: "busy", text: "chatter" });
  browser.post(2, { room: "busy", text: "@mia, a question" });
  const counts = () => chat.state.rooms.map((room) => [room.name, unreadCount(chat.state, room)]);
  expect(counts()).toContainEqual(["busy", 1]);
  expect(await submit("/mute busy")).toBe("Unmuted busy.");
  expect(counts()).toContainEqual(["busy", 2]);
});

describe("the reports that keep the node from pushing", () => {
  const reports = () => browser.sent.filter(({ type }) => type === "seen" || type.startsWith("read"));

  beforeEach(async () => {
    browser.node.notify.targets = [PHONE];
    await openThenConnect();
  });

  test("a key after an alert reports it as seen", async () => {
    browser.post(1, { room: "@bob" });
    await browser.pass(2000);
    expect(reports()).toEqual([]);
    browser.fire("keydown");
    await browser.pass(2000);
    expect(reports()).toMatchObject([{ type: "seen", room: "@bob", since: { [ORIGIN]: 1 } }]);
  });

  test("a window that is left open reads nothing until the mouse moves", async () => {
    await browser.pass(120_000);
    browser.post(1, { text: "@mia nobody looks" });
    await browser.pass(2000);
    expect(reports()).toEqual([]);
    expect(unseenCount(chat.state)).toBe(1);
    browser.fire("pointermove");
    await browser.pass(2000);
    expect(reports()).toMatchObject([{ type: "read", room: "lobby", since: { [ORIGIN]: 1 } }]);
    expect(unseenCount(chat.state)).toBe(0);
  });
});

describe("a notification", () => {
  const closed = async () => (await browser.pass(), fake.shown.map(({ isClosed }) => isClosed));

  beforeEach(async () => {
    await open({ notify: "on" });
    browser.post(1, { room: "@bob" });
    browser.post(2, { room: "@lena" });
    for (const room of ["ops", ""])
      showNotification({ type: "notify", tag: room, room, title: "", body: "" }, chat.run);
    await browser.pass();
  });

  test("closes when its room is read or opened, or the user signs out", async () => {
    chat.run(markAsRead, "@bob");
    expect(await closed()).toEqual([true, false, false, false]);
    chat.run(openRoom, "ops");
    expect(await closed()).toEqual([true, false, true, false]);
    stopWatching();
    expect(await closed()).toEqual([true, true, true, true]);
  });

  test("closes when a new session has counted nothing unread in its room", async () => {
    browser.node.refuse("unread", "rate_limited");
    await browser.reconnect();
    expect(await closed()).toEqual([false, false, false, false]);
    browser.node.restore();
    await browser.pass(1500);
    expect(await closed()).toEqual([false, false, true, false]);
  });
});

describe("Web Push", () => {
  beforeEach(async () => {
    await open();
    chat.run(toggleNotify);
    await browser.pass();
  });

  test("gives the node a target, and the worker what it needs to replace it", async () => {
    const kept = { id: "1", endpoint: "https://push.example/1", text: "all" };
    await comeBack();
    chat.run(turnNotifyOn);
    await browser.reconnect();
    expect(only("notify_target", browser.sent)).toMatchObject([
      { kind: "web", url: kept.endpoint, p256dh: "public", auth: "secret", key: "-_8B", page: `${HOME}/` },
    ]);
    expect(fake.pushManager.subscription?.options).toEqual({
      userVisibleOnly: true,
      applicationServerKey: Uint8Array.of(251, 255, 1),
    });
    expect([chat.state.alerts.push, await loadPushCopy()]).toEqual([
      { ...kept, uid: MY_UID },
      { ...kept, token: "token", key: "-_8B" },
    ]);
    expect(await repairPush(chat, false)).toBe(true);
  });

  test.each<[string, () => unknown]>([
    ["here", () => chat.run(toggleNotify)],
    ["in another tab", () => (browser.saveInOtherTab("notify", null), comeBack())],
  ])("ends when notifications are turned off %s", async (_, act) => {
    await act();
    await browser.pass();
    expect([targets(), fake.pushManager.subscription, browser.saved("push"), await loadPushCopy()]).toEqual([
      [],
      null,
      null,
      undefined,
    ]);
  });

  test.each<[string, () => unknown]>([
    ["the browser has lost the subscription", () => (fake.pushManager.subscription = null)],
    ["the node has lost the target", () => (browser.node.notify.targets = [])],
    ["the chat has a new key", () => (browser.node.notify.key = "bmV3")],
    [
      "only the worker's copy has the old key",
      () => {
        delete fake.pushManager.subscription?.options;
        browser.node.notify.key = "bmV3";
      },
    ],
  ])("is repaired, with the user's choice of texts, if %s", async (_, damage) => {
    for (const target of browser.node.notify.targets) target.text = "none";
    browser.socket.receive(browser.node.notify);
    await browser.pass();
    expect((await loadPushCopy())?.text).toBe("none");
    damage();
    await comeBack();
    expect(targets()).toEqual(["2 none"]);
  });

  test("is not restored by a hidden tab after the user has removed it elsewhere", async () => {
    browser.show(false);
    browser.node.notify.targets = [];
    await browser.reconnect();
    fake.serviceWorker.onmessage({ data: { isPushRenewed: true } });
    await browser.pass();
    expect(targets()).toEqual([]);
    fake.pushManager.subscription = null;
    await browser.reconnect();
    expect(targets()).toEqual(["2 all"]);
  });

  test("takes over a subscription that the worker has made", async () => {
    const renewed = { id: PHONE.id, endpoint: "https://push.example/9", text: PHONE.text };
    fake.pushManager.subscription = renewed;
    browser.node.notify.targets = [PHONE];
    await savePushCopy({ ...renewed, token: "token", key: "-_8B" });
    fake.serviceWorker.onmessage({ data: { isPushRenewed: true } });
    await browser.pass();
    expect(chat.state.alerts.push).toMatchObject(renewed);
  });

  test("reports a lost permission until it is back", async () => {
    fake.Notification.permission = "denied";
    await comeBack();
    expect([chat.state.notify, chat.state.alerts.push?.problem]).toMatchInlineSnapshot(`
      [
        "blocked",
        "The browser no longer allows them.",
      ]
    `);
    fake.Notification.permission = "granted";
    await comeBack();
    expect([chat.state.notify, chat.state.alerts.push?.problem, targets()]).toEqual([
      "on",
      undefined,
      ["1 all"],
    ]);
  });

  test("reports a refusal, and a silent push service", async () => {
    fake.pushManager.subscription = null;
    browser.node.refuse("notify_target", "forbidden", { message: "No" });
    expect([await repairPush(chat, true), chat.state.alerts.push]).toEqual([
      false,
      { uid: MY_UID, text: "all", problem: "No" },
    ]);
    fake.pushManager.subscribe = () => new Promise(() => undefined);
    await comeBack();
    await browser.pass(20_000);
    expect(chat.state.alerts.push?.problem).toMatchInlineSnapshot(
      `"The browser's push service did not answer."`,
    );
  });

  test.each<[string, () => unknown]>([
    ["the user is a guest", () => chat.run(({ state }) => (state.isMember = false))],
    ["the node sends none", () => (browser.node.notify.kinds = [])],
    ["the node is busy", () => browser.node.refuse("notify", "rate_limited")],
  ])("waits while %s", async (_, arrange) => {
    arrange();
    fake.pushManager.subscription = null;
    expect([await repairPush(chat, true), targets(), chat.state.alerts.push?.problem]).toEqual([
      false,
      ["1 all"],
      undefined,
    ]);
  });

  test("stays only as a wish after a sign-out", async () => {
    stopWatching();
    await browser.pass();
    expect([fake.pushManager.subscription, await loadPushCopy(), chat.state.alerts.push]).toEqual([
      null,
      undefined,
      { uid: MY_UID, text: "all" },
    ]);
  });

  test("does not pass to the next user", async () => {
    browser.socket.receive({ ...sessionFrame(undefined), guest: false, uid: "other" });
    await browser.pass();
    expect([fake.pushManager.subscription, browser.saved("push"), targets()]).toEqual([
      null,
      null,
      ["1 all"],
    ]);
  });

  test("makes a hidden tab away until it closes", async () => {
    browser.show(false);
    await browser.pass(AWAY_AFTER_MS);
    browser.fire("pagehide");
    expect(only("away", browser.sent)).toMatchObject([{ on: true }, { on: false }]);
  });
});

test.each([
  [{ userAgent: "iPhone" }, true, false],
  [{ userAgent: "iPhone", standalone: true }, false, true],
  [{ userAgent: "Macintosh", maxTouchPoints: 5 }, true, false],
  [{ userAgent: "Macintosh", maxTouchPoints: 1 }, false, false],
  [{ userAgent: "Android", maxTouchPoints: 5 }, false, false],
])("%j needs the Home Screen: %s, is installed: %s", (device, needs, installed) => {
  Object.assign(browser.navigator, device);
  expect([needsHomeScreen(), isInstalled()]).toEqual([needs, installed]);
});
