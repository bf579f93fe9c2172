import { expect, test } from "vitest";
import { markAsUnread } from "../rooms/catchingUp";
import { finishJump, jumpToMessage } from "../rooms/jump";
import { newMessageFrame, wireMessages } from "../testClient";
import { entry, only, TestNode } from "../testNode";
import { onMessagesSeen } from "./reading";
import { onScrolled } from "./unread";
import { openRoom } from "../rooms/rooms";

/** Returns a page in the lobby, at the first of its 20 messages, which are all unread. */
function inBacklog(): TestNode {
  const node = new TestNode();
  node.messages = wireMessages(1, 20);
  node.counted = 20;
  unreadFrom(node, 1);
  node.start();
  node.client.run(finishJump, "lobby");
  return node;
}

function unreadFrom(node: TestNode, first: number): void {
  node.counts = [entry("lobby", { count: 21 - first, first: { id: `bob.${first}`, ts: first * 1000 } })];
}

function readsOf(node: TestNode): string[] {
  node.client.advance(1000);
  const reads = node.answer().filter(({ type }) => type.startsWith("read"));
  return reads.map((frame) => ("id" in frame ? `${frame.type} ${frame.id}` : frame.type));
}

test("what was on the screen is read, and the New line stays meanwhile", () => {
  const node = inBacklog();
  node.client.run(onMessagesSeen, "bob.1", "bob.5");
  node.client.run(onMessagesSeen, "bob.3", "bob.8");
  expect(readsOf(node)).toEqual(["read_up_to bob.8"]);
  unreadFrom(node, 9);
  node.client.receive({ type: "unread_changed", room: "lobby" });
  node.client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(node)).toEqual([]);
  expect(node.room("lobby")).toMatchObject({ unread: 12, firstUnread: "bob.1" });
  node.client.submitText("/join ops", "n1");
  expect(node.room("lobby").firstUnread).toBe("bob.9");
});

test("a window that the user does not look at reads nothing", () => {
  const node = inBacklog();
  node.client.dispatch({ type: "focused", on: false });
  node.client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(node)).toEqual([]);
});

test("a jump reads its message alone, even at the end, until the user sees the first unread one", () => {
  const node = inBacklog();
  node.client.run(jumpToMessage, "lobby", "bob.19");
  node.client.run(finishJump, "lobby");
  node.client.run(onScrolled, "lobby", true);
  node.client.run(onMessagesSeen, "bob.15", "bob.20");
  expect(readsOf(node)).toEqual(["read_message bob.19"]);
  node.client.run(onScrolled, "lobby", false);
  node.client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(node)).toEqual(["read_up_to bob.5"]);
});

test("a room that is marked as unread stays so after a reload, until the user leaves it", () => {
  const before = inBacklog();
  before.client.run(markAsUnread, "bob.20");
  const node = new TestNode();
  node.messages = wireMessages(1, 20);
  unreadFrom(node, 20);
  node.start({ current: "lobby", lists: before.client.state.lists });
  node.client.run(finishJump, "lobby");
  node.client.run(onScrolled, "lobby", true);
  expect(readsOf(node)).toEqual([]);
  node.client.submitText("/join ops", "n1");
  expect(node.client.state.lists.held).toEqual([]);
});

test("a page that folds replies says so, and sends `read` only to an older node", () => {
  const node = new TestNode();
  node.start();
  node.client.receive(newMessageFrame(1, { reply_to: "bob.0" }));
  node.client.advance(1000);
  expect(only("read_up_to", node.answer())).toMatchObject([{ id: "bob.1", folded: true }]);
  node.respond = ({ type }) =>
    type === "read_up_to" ? { type: "error", code: "unknown_type", message: "" } : undefined;
  node.client.receive(newMessageFrame(2, { reply_to: "bob.0" }));
  expect([...readsOf(node), ...readsOf(node)]).toEqual(["read_up_to bob.2", "read"]);
});

test.each(["offline", "offline, with a new message", "just before an outage"])(
  "a room that is opened %s keeps the unread messages that are not loaded",
  (when) => {
    const node = new TestNode();
    const { client } = node;
    node.messages = wireMessages(1, 200);
    node.counted = 200;
    node.counts = [entry("ops"), entry("lobby", { count: 200, first: { id: "bob.1", ts: 1000 } })];
    node.start({ rooms: ["lobby", "ops"], current: "ops" });
    if (when.startsWith("offline")) client.loseConnection();
    client.run(openRoom, "lobby");
    client.run(onMessagesSeen, "bob.195", "bob.200");
    if (when.endsWith("message")) client.submitText("hello", "n1");
    if (when.endsWith("outage")) client.loseConnection();
    client.run(onScrolled, "lobby", true);
    expect(client.lobby.unread).toBe(200);
    const sent = node.answer(client.signIn(false));
    expect([...sent.filter(({ type }) => type.startsWith("read")), ...readsOf(node)]).toEqual([]);
    expect(client.lobby).toMatchObject({ unread: 200, jumpTarget: "bob.1" });
  },
);
