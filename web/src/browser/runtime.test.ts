import { beforeEach, describe, expect, test, vi } from "vitest";
import { changeDraft, submitDraft } from "../machine/messages/composer";
import { currentRoom } from "../machine/model/state";
import { errorFrame, only, PHONE, wireMessage } from "../machine/testFrames";
import { HOME } from "../transport/bridges";
import { loadSavedState } from "./storage";
import { TestBrowser } from "./testBrowser";

let browser: TestBrowser;
beforeEach(() => void (browser = new TestBrowser()));

function navigate(hash: string): Promise<void> {
  browser.location.hash = hash;
  browser.fire("hashchange");
  return browser.pass();
}

test("a text is saved as a draft, and then as unsent until the node has it", async () => {
  const { run } = await browser.open();
  browser.disconnect();
  run(changeDraft, "hello");
  expect(browser.saved("draft.lobby")).toBe("hello");
  run(submitDraft, "n1");
  expect(loadSavedState()).toMatchObject({ outbox: [{ nonce: "n1" }], drafts: new Map() });
  browser.network = "up";
  await browser.pass(50);
  expect([browser.node.messages, loadSavedState().outbox]).toMatchObject([[{ text: "hello" }], []]);
});

test("an action that is dispatched during another one runs after it, and an exception stops no later one", async () => {
  const { run } = await browser.open();
  const order: string[] = [];
  expect(() => run(() => JSON.parse(""))).toThrow();
  run(() => {
    run(() => order.push("inner"));
    order.push("outer");
  });
  expect(order).toEqual(["outer", "inner"]);
});

test("a refused token is deleted", async () => {
  browser.node.refuse("user_join", "bad_token");
  await browser.open();
  expect(browser.saved("token")).toBeNull();
});

test("the node's errors and reasons are shown as sentences", async () => {
  const { state } = await browser.open();
  browser.socket.receive(errorFrame("forbidden", { message: "you may not" }), {
    type: "disconnect",
    reason: "banned",
    message: "you are banned",
  });
  expect([state.toasts[0]?.text, state.connection.endReason, browser.socket.isClosed]).toEqual([
    "You may not",
    "You are banned",
    true,
  ]);
});

test("the sign-in page learns whether WebSockets work", async () => {
  const { state } = await browser.open({ token: null });
  expect([state.connection.socketWorked, browser.socket.isClosed, browser.sent]).toEqual([true, true, []]);
});

describe("the address", () => {
  test.each([
    ["#ops", "ops"],
    ["#%40bob", "@bob"],
    ["#%", "lobby"],
    ["#opps", ""],
  ])("%s opens %s", async (hash, current) => {
    browser.node.room("ops");
    browser.location.hash = hash;
    expect((await browser.open()).state).toMatchObject({ current, overlay: { kind: "none" } });
  });

  test("names the room again after a link to a message", async () => {
    browser.node.messages = [wireMessage(1, { room: "ops" })];
    const { state } = await browser.open();
    await navigate("#ops");
    await navigate("#message=bob.1");
    expect([currentRoom(state)?.reading.jumpTarget, location.hash]).toEqual(["bob.1", "#ops"]);
    await navigate("");
    expect([state.current, location.hash]).toEqual(["ops", ""]);
  });

  test("loses a sign-in code, whose form outlasts a reload", async () => {
    browser.location.href = `${HOME}/?a=b#code=K7QF2M4Z`;
    for (const { state } of [await browser.open(), await browser.open()])
      expect(state).toMatchObject({ current: "lobby", overlay: { kind: "code", code: "K7QF2M4Z" } });
    expect(location.href).toBe(`${HOME}/?a=b`);
  });

  test("can force polling", async () => {
    browser.location.search = "?transport=poll";
    await browser.open();
    expect([browser.sockets, browser.fetched[0]?.url]).toEqual([[], "/send"]);
  });
});

describe("the window", () => {
  test("tells whether it is visible, has the focus, and has a network", async () => {
    browser.show(false);
    browser.document.hasFocus = () => false;
    const { state } = await browser.open();
    expect([state.visible, state.focused]).toEqual([false, false]);
    for (const on of [true, false, true]) {
      browser.show(on);
      browser.document.hasFocus = () => on;
      for (const type of on ? ["focus", "online"] : ["blur", "offline"]) browser.fire(type);
      expect([state.visible, state.focused, state.connection.hasNetwork]).toEqual([on, on, on]);
    }
  });

  test.each(["wheel", "focus"])("is unattended a minute after the last %s", async (type) => {
    const { state } = await browser.open();
    await browser.pass(60_000);
    expect(state.attended).toBe(true);
    await browser.pass(500);
    expect(state.attended).toBe(false);
    browser.fire(type);
    await browser.pass(1000);
    expect(state.attended).toBe(true);
  });

  test("stays unattended when it is hidden, and is attended when it is shown again", async () => {
    const { state } = await browser.open();
    await browser.pass(60_500);
    for (const isVisible of [false, true]) {
      browser.show(isVisible);
      browser.fire("visibilitychange");
      expect(state.attended).toBe(isVisible);
    }
  });

  test.each([
    ["keydown", 1],
    ["pointermove", 0],
  ])("after %s, reports %i alerts as seen", async (type, count) => {
    browser.node.notify.targets = [PHONE];
    await browser.open();
    browser.post(1, { room: "@bob" });
    browser.fire(type);
    await browser.pass(500);
    expect(only("seen", browser.sent)).toHaveLength(count);
  });
});

test("the last used tab is the active one until it closes", async () => {
  const { lockTab, listOpenTabs } = await import("./openTabs");
  lockTab("B");
  void navigator.locks.request("another lock", async () => undefined);
  const { state } = await browser.open({ used: "closed" });
  expect([await listOpenTabs(), browser.saved("used")]).toEqual([["B", state.tab], state.tab]);
  browser.saveInOtherTab("used", "B");
  await browser.pass(2500);
  browser.fire("pagehide");
  expect([state.activeTab, browser.saved("used")]).toEqual(["B", "B"]);
  browser.fire("keydown");
  expect(browser.saved("used")).toBe(state.tab);
  browser.saveInOtherTab("used", "closed");
  await browser.pass(2500);
  browser.fire("pagehide");
  expect(browser.saved("used")).toBeNull();
  vi.spyOn(navigator.locks, "query").mockRejectedValue(new Error("blocked"));
  expect(await listOpenTabs()).toBeNull();
});

test.each([
  [false, {}, ["composer"]],
  [false, { inThread: true }, ["thread-composer"]],
  [true, {}, []],
  [true, { evenOnPhones: true }, ["composer"]],
])("on a phone: %s, %j focuses %j", async (isPhone, fields, expected) => {
  const { run } = await browser.open();
  const focused: string[] = [];
  for (const name of ["composer", "thread-composer"])
    browser.elements[`[data-${name}]`] = { focus: () => focused.push(name) };
  if (isPhone) browser.media = [];
  run((context) => context.addEffect({ type: "focus_composer", ...fields }));
  await browser.pass();
  expect(focused).toEqual(expected);
});

test("the link to a message goes to the clipboard", async () => {
  const writeText = vi.fn();
  browser.navigator["clipboard"] = { writeText };
  const { state, run } = await browser.open();
  run((context) => context.addEffect({ type: "copy_link", id: "bob.1" }));
  await browser.pass();
  expect([writeText.mock.calls, state.toasts[0]?.tone]).toEqual([[[`${HOME}/#message=bob.1`]], "info"]);
});
