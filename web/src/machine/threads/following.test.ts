import { expect, test } from "vitest";
import type { ThreadState } from "../../protocol/generated";
import { openRoom } from "../rooms/rooms";
import { openThreadIn } from "./following";
import { openNextUnread } from "./nextUnread";
import { entry, MY_UID, newMessageFrame, only, wireMessage, notifyFrame } from "../testFrames";
import { TestClient } from "../testClient";
import { onScrolled } from "../attention/unread";
import { onTabChange } from "../session/tabSync";
import { openThread, setFolding } from "./threads";
import { toggleIgnore, toggleMute } from "../rooms/muting";
import { toggleNotify } from "../attention/notifications";
import { unseenCount } from "../attention/mentions";

const ROOT = `${MY_UID}.1`;
const THREAD: ThreadState = {
  room: "ops",
  id: ROOT,
  from: "mia",
  text: "Why?",
  replies: 1,
  last: 2000,
  following: true,
  unread: 1,
  first_unread: "bob.2",
};

function start(): TestClient {
  const client = new TestClient();
  client.node.counts = [entry("lobby"), entry("ops")];
  client.startAsMember({ notify: "on" });
  client.advance(1000);
  client.answer();
  return client;
}

test.each([
  ["a reply that the node says notifies the user", "found it", true, 1],
  ["a reply in a thread that the user has stopped following", "found it", false, 0],
  ["a reply that also names the user", "@mia found it", true, 1],
])("%s alerts as it should", (_, text, notifies, alerts) => {
  const client = start();
  const fields = { room: "ops", reply_to: ROOT, text };
  client.receive(newMessageFrame(2, fields));
  if (notifies) client.receive({ type: "thread_called", thread: ROOT, message: wireMessage(2, fields) });
  expect(client.effects.filter(({ type }) => type === "notify")).toHaveLength(alerts);
});

test("the web app asks for unread threads after a notification, and after reading only in a room that has some", () => {
  const client = start();
  const asks = () => only("followed_threads", client.answer()).length;
  client.node.threads = [THREAD];
  client.receive({ type: "thread_called", thread: ROOT, message: wireMessage(2, { room: "ops" }) });
  expect([asks(), client.state.attention.unreadThreads.all]).toEqual([1, [THREAD]]);
  client.receive({ type: "unread_changed", room: "lobby" });
  expect(asks()).toBe(0);
  client.node.threads = [];
  client.receive({ type: "read", room: "ops", since: {} });
  expect([asks(), client.state.attention.unreadThreads.all]).toEqual([1, []]);
});

test.each(["before", "after"])(
  "a notice with the thread's state, %s its reply, needs no request",
  (order) => {
    const client = start();
    const message = wireMessage(2, { room: "ops", reply_to: ROOT });
    if (order === "after") client.receive({ type: "new_message", ...message });
    client.receive({ type: "thread_called", thread: ROOT, message, state: THREAD });
    client.receive({ type: "unread_changed", room: "ops", reply: message.id });
    if (order === "before") client.receive({ type: "new_message", ...message });
    expect([client.takeSent(), client.state.attention.unreadThreads.all]).toEqual([[], [THREAD]]);
    expect([client.room("ops").unread, unseenCount(client.state)]).toEqual([0, 1]);
  },
);

test("after reading, the web app asks only for counts that can have fallen", () => {
  const client = start();
  client.receive({ type: "threads_changed", state: THREAD });
  client.receive({ type: "unread_changed", room: "ops", only_read: true });
  expect(client.takeSent()).toEqual([]);
  client.post(2, { room: "ops" });
  client.receive({ type: "unread_changed", room: "ops", only_read: true });
  expect(client.takeSent()).toMatchObject([{ type: "unread", room: "ops" }]);
});

test("a thread's state that crosses the list of threads makes the web app ask again", () => {
  const client = start();
  client.receive({ type: "threads_changed" });
  client.receive({ type: "threads_changed", state: THREAD });
  expect(only("followed_threads", client.answer())).toHaveLength(2);
});

test("an open thread keeps its New line after it is read", () => {
  const client = start();
  client.run(openThreadIn, "ops", ROOT);
  client.receive({ type: "thread_state", ...THREAD });
  client.receive({ type: "thread_state", ...THREAD, unread: 0, following: false, first_unread: "bob.9" });
  expect(client.state.attention).toMatchObject({
    openThread: { first_unread: "bob.2", following: false },
    unreadThreads: { all: [] },
  });
});

test("unread threads are read in pages, a second after a failure", () => {
  const client = start();
  client.node.refuse("followed_threads", "rate_limited");
  client.receive({ type: "threads_changed" });
  expect(only("followed_threads", client.settle(500))).toHaveLength(1);
  client.node.override("followed_threads", ({ type, before }) => ({
    type,
    threads: [{ ...THREAD, id: `bob.${before}` }],
    next: 7,
  }));
  expect(only("followed_threads", client.settle(500))).toMatchObject([{ unread: true }, { before: 7 }]);
  expect(unseenCount(client.state)).toBe(2);
});

test.each([
  [[], 1],
  [[THREAD], 2],
])("reading during a request repeats it only if it finds threads (%#)", (threads, count) => {
  const client = start();
  client.node.threads = threads;
  client.receive({ type: "threads_changed" });
  client.receive({ type: "unread_changed" });
  expect(only("followed_threads", client.answer())).toHaveLength(count);
});

test("the next unread place is a mention, then a thread, then any room", () => {
  const client = TestClient.member([], { rooms: ["lobby", "ops", "tea", "dev"] });
  client.post(1, { room: "tea" });
  client.post(2, { room: "dev", text: "@mia" });
  client.receive({ type: "thread_state", ...THREAD });
  const next = () => {
    client.run(openNextUnread);
    client.run(onScrolled, client.state.current, true);
    return `${client.state.current} ${client.state.panel}`;
  };
  expect([next(), next(), next()]).toEqual(["dev none", "ops thread", "ops thread"]);
  expect(client.effects).toContainEqual({ type: "page_down", inThread: true });
  client.receive({ type: "thread_state", ...THREAD, unread: 0 });
  expect(next()).toBe("tea none");
});

test("without a connection, the next unread place is no room that the device cannot show", () => {
  const client = start();
  client.node.counts.push(entry("vault", { membership: "outside", count: 1, mentions: 1 }));
  client.receive({ type: "unread_changed" });
  client.settle(3000);
  expect(client.room("vault").unread).toBe(1);
  client.loseConnection();
  client.run(openNextUnread);
  expect(client.state.current).toBe("lobby");
});

test("a reply that arrives just after the user has left its room stays unread at their return", () => {
  const client = TestClient.member([], { rooms: ["lobby", "ops"] });
  client.post(1);
  client.run(openRoom, "ops");
  client.post(2, { reply_to: "bob.1" });
  client.settle(2000);
  client.run(openRoom, "lobby");
  expect(only("read_up_to", client.settle(2000))).toMatchObject([{ id: "bob.2", folded: true }]);
});

test.each<[string, (client: TestClient) => unknown, string[]]>([
  ["its thread is closed", () => undefined, ["notify"]],
  ["its thread is open", (client) => client.run(openThread, ROOT), []],
  ["replies are shown in the room", (client) => client.run(setFolding, false), []],
  ["its room is muted", (client) => client.run(toggleMute, client.lobby), ["play_sound", "notify"]],
  ["its author is ignored", (client) => client.run(toggleIgnore, "bob"), []],
  ["notifications are paused", (client) => client.receive(notifyFrame({ paused_until: 9000 })), []],
  ["notifications are off", (client) => client.run(toggleNotify), []],
  ["another tab is in use", (client) => client.run(onTabChange, { kind: "active_tab", tab: "B" }), []],
])("the alerts for a reply in the shown room if %s", (_, arrange, alerts) => {
  const client = TestClient.member([], { notify: "on", sound: true });
  arrange(client);
  client.post(2, { reply_to: ROOT });
  const notify = () =>
    client.receive({ type: "thread_called", thread: ROOT, message: wireMessage(2, { reply_to: ROOT }) });
  expect([...notify(), ...notify()].map(({ type }) => type).filter((type) => type !== "send")).toEqual(
    alerts,
  );
  expect(client.state.notificationCount).toBe(1);
});

test("a panel shows the state of its own thread only", () => {
  const client = start();
  client.run(openThreadIn, "ops", ROOT);
  client.receive({ type: "thread_state", ...THREAD });
  client.run(openThread, "bob.9");
  client.receive({ type: "thread_state", ...THREAD, following: false });
  expect(client.state.attention).toMatchObject({ openThread: null, unreadThreads: { all: [] } });
});

test("a followed reply in a room that the user is not in notifies, and does not list the room", () => {
  const client = start();
  const effects = client.receive({
    type: "mentioned",
    message: wireMessage(2, { room: "far", reply_to: ROOT }),
  });
  expect(effects.filter(({ type }) => type === "notify")).toHaveLength(1);
  expect(client.roomNames()).not.toContain("far");
});
