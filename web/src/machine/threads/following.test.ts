import { expect, test } from "vitest";
import type { ThreadState } from "../../protocol/generated";
import { openThreadIn } from "./following";
import { entry, MY_UID, newMessageFrame, only, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";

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
  ["a reply that the node says has called", "found it", true, 1],
  ["a reply in a thread that the user has stopped following", "found it", false, 0],
  ["a reply that also names the user", "@mia found it", true, 1],
])("%s alerts as it should", (_, text, isCall, alerts) => {
  const client = start();
  const fields = { room: "ops", reply_to: ROOT, text };
  client.receive(newMessageFrame(2, fields));
  if (isCall) client.receive({ type: "thread_called", thread: ROOT, message: wireMessage(2, fields) });
  expect(client.effects.filter(({ type }) => type === "notify")).toHaveLength(alerts);
});

test("the page asks for unread threads after a call, and after reading only in a room that has some", () => {
  const client = start();
  const asks = () => only("followed_threads", client.answer()).length;
  client.node.threads = [THREAD];
  client.receive({ type: "thread_called", thread: ROOT, message: wireMessage(2, { room: "ops" }) });
  expect([asks(), client.state.calls.unreadThreads]).toEqual([1, [THREAD]]);
  client.receive({ type: "unread_changed", room: "lobby" });
  expect(asks()).toBe(0);
  client.node.threads = [];
  client.receive({ type: "read", room: "ops", since: {} });
  expect([asks(), client.state.calls.unreadThreads]).toEqual([1, []]);
});

test("an open thread keeps its New line after it is read", () => {
  const client = start();
  client.run(openThreadIn, "ops", ROOT);
  client.receive({ type: "thread_state", ...THREAD });
  client.receive({ type: "thread_state", ...THREAD, unread: 0, following: false, first_unread: "bob.9" });
  expect(client.state.calls).toMatchObject({
    openThread: { first_unread: "bob.2", following: false },
    unreadThreads: [],
  });
});
