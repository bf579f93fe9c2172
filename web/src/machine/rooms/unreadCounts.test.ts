/** Tests that the page shows the node's counts and rooms, and adds only what arrives afterwards. */
import { describe, expect, test } from "vitest";
import { onScrolled } from "../attention/unread";
import { MY_UID, newMessageFrame, ORIGIN, wireMessage, wireMessages } from "../testClient";
import { BOB, entry, LENA, only, TestNode } from "../testNode";
import { openNextUnread } from "../threads/following";
import { markAsRead, markAsUnread, unreadFrom } from "./catchingUp";
import { finishJump } from "./jump";
import { leaveRoom, openRoom } from "./rooms";

/** Returns a node whose user is in the lobby, and has 45 unread messages in #ops, from `bob.6` on. */
function afterLunch(): TestNode {
  const node = new TestNode();
  node.messages = wireMessages(1, 50).map((message) => ({ ...message, room: "ops" }));
  node.counts = [entry("lobby"), entry("ops", { count: 45, mentions: 1, first: { id: "bob.6", ts: 6000 } })];
  node.counted = 50;
  node.start();
  return node;
}

const counts = (node: TestNode, name = "ops") => [node.room(name).unread, node.room(name).mentions];
const inOps = (n: number, text = "") => newMessageFrame(n, { room: "ops", text });
const readsAfterAWhile = (node: TestNode) => {
  node.client.advance(1500);
  return node
    .answer()
    .filter((frame) => (frame.type === "read" || frame.type === "read_up_to") && frame.room === "ops");
};

describe("counts", () => {
  test("are the node's, plus the live messages that it has not counted", () => {
    const node = afterLunch();
    expect(counts(node)).toEqual([45, 1]);
    for (const frame of [inOps(50, "@mia"), inOps(51), inOps(52, "@mia")]) node.client.receive(frame);
    expect(counts(node)).toEqual([47, 2]);
  });

  test("at a node that is not told of it, the number of new messages falls while the reader scrolls past them", () => {
    const node = afterLunch();
    node.client.run(openRoom, "ops");
    node.client.advance(1500);
    node.answer();
    node.client.state.calls.isSupported = false;
    const from = (id: string) => unreadFrom(node.client.state, node.room("ops"), id);
    expect(["bob.2", "bob.6", "bob.16", "bob.50"].map(from)).toEqual([45, 45, 35, 1]);
  });

  test("a new private room is not listed until the node has said whether it is a conversation", () => {
    const node = afterLunch();
    node.client.receive({ type: "joined", room: "&bob-lena" });
    expect(node.client.state.counts.unnamed).toEqual(["&bob-lena"]);
    node.counts.push(entry("&bob-lena", { people: [BOB, LENA] }));
    node.answer();
    expect([node.client.state.counts.unnamed, node.room("&bob-lena").people.length]).toEqual([[], 2]);
  });

  test("a message that arrives while the node counts is counted once", () => {
    const node = afterLunch();
    node.client.receive({ type: "unread_changed", room: "ops" });
    for (const n of [51, 52]) node.client.receive(inOps(n));
    node.counts = [entry("ops", { count: 46 })];
    node.counted = 51;
    node.answer();
    expect(counts(node)).toEqual([47, 0]);
  });

  test("edits, deletions and reading elsewhere ask the node again, one request at a time", () => {
    const node = afterLunch();
    const update = { type: "message_update", room: "ops", id: "bob.40", ts: 9, origin: ORIGIN } as const;
    node.client.receive({ ...update, seq: 51, text: "@mia" });
    node.client.receive({ ...update, seq: 52, deleted: true });
    node.client.receive({ type: "read", room: "ops", since: { [ORIGIN]: 48 } });
    const sent = node.client.takeSent();
    expect(sent).toMatchObject([{ type: "unread", room: "ops" }]);
    node.counts = [entry("ops", { count: 2 })];
    expect(node.answer(sent)).toHaveLength(2);
    expect(counts(node)).toEqual([2, 0]);
  });

  test("a count from before the user read the room does not come back", () => {
    const node = afterLunch();
    node.client.receive({ type: "unread_changed", room: "ops" });
    const stale = node.client.takeSent();
    node.client.run(markAsRead, "ops");
    node.answer(stale);
    node.counts = [];
    node.client.advance(1500);
    node.answer();
    expect(counts(node)).toEqual([0, 0]);
  });
});

describe("catching up", () => {
  test("a room opens at its first unread message, and is read only at its end", () => {
    const node = afterLunch();
    node.client.run(openNextUnread);
    node.answer();
    expect(node.room("ops")).toMatchObject({
      firstUnread: "bob.6",
      jumpTarget: "bob.6",
      unread: 45,
      hasNewer: false,
    });
    node.client.run(finishJump, "ops");
    expect(readsAfterAWhile(node)).toEqual([]);
    node.client.run(onScrolled, "ops", true);
    expect(readsAfterAWhile(node)).toMatchObject([{ id: "bob.50" }]);
    expect(counts(node)).toEqual([0, 0]);
  });

  test("a room that is marked as unread stays so until the user comes back to it", () => {
    const node = afterLunch();
    node.client.run(openRoom, "ops");
    node.answer();
    node.client.run(onScrolled, "ops", true);
    node.client.run(markAsUnread, "bob.50");
    node.counts = [entry("ops", { count: 1, first: { id: "bob.50", ts: 50_000 } })];
    expect(node.answer().map(({ type }) => type)).toEqual(["read_up_to", "mark_unread", "unread"]);
    node.client.run(onScrolled, "ops", true);
    expect([readsAfterAWhile(node), counts(node)]).toEqual([[], [1, 0]]);
    for (const name of ["lobby", "ops"]) node.client.run(openRoom, name);
    node.client.run(onScrolled, "ops", true);
    expect(readsAfterAWhile(node)).toHaveLength(1);
  });
});

describe("the user's rooms", () => {
  test("a start opens the rooms of which the user is a member, and closes those left elsewhere", () => {
    const node = new TestNode();
    node.counts = [entry("lobby"), entry("ops"), entry("old", { membership: "left" })];
    const sent = node.start({ rooms: ["lobby", "old"] });
    expect(node.roomNames()).toEqual(["lobby", "ops"]);
    expect([only("leave", sent), only("add_member", sent)]).toMatchObject([[{ room: "old" }], []]);
  });

  test("a join that the user asks for makes them a member, and leaving elsewhere closes the room", () => {
    const node = afterLunch();
    node.client.run(openRoom, "tea");
    const left = {
      type: "member_changed",
      room: "tea",
      user: { name: "mia", uid: MY_UID },
      member: false,
    } as const;
    node.client.receive(left);
    expect(only("add_member", node.answer())).toMatchObject([{ room: "tea" }]);
    node.client.receive(left);
    expect(node.roomNames()).toEqual(["lobby", "ops"]);
  });

  test("an answer from before the user left a room does not open it again", () => {
    const node = afterLunch();
    node.client.receive({ type: "unread_changed" });
    const [stale] = node.client.takeSent();
    node.client.run(leaveRoom, "ops");
    node.client.receive({ type: "unread", re: stale?.re ?? 0, rooms: [entry("ops")], since: {} });
    expect(node.roomNames()).toEqual(["lobby"]);
  });

  test("a mention lists a room that the user is not in, until it is dismissed", () => {
    const node = afterLunch();
    node.counts = [entry("far", { membership: "outside", count: 1, mentions: 1 })];
    node.counted = 51;
    node.client.receive({ type: "mentioned", message: wireMessage(51, { room: "far", text: "@mia" }) });
    expect(only("join", node.answer())).toEqual([]);
    expect(counts(node, "far")).toEqual([1, 1]);
    node.counts = [entry("far", { membership: "outside" })];
    node.client.run(markAsRead, "far");
    node.answer();
    expect(node.roomNames()).not.toContain("far");
  });

  test("with 200 rooms, a start joins only the shown one, and the others later with one message each", () => {
    const node = new TestNode();
    node.counts = Array.from({ length: 199 }, (_, n) => entry(`room${n}`));
    expect(only("join", node.start())).toMatchObject([{ room: "lobby" }]);
    node.client.advance(2500);
    expect(new Set(only("join", node.answer()).map(({ limit }) => limit))).toEqual(new Set([1]));
  });

  test("a closed conversation of three is not listed among the other rooms", () => {
    const node = new TestNode();
    node.counts = [entry("&bob-lena", { membership: "left", people: [BOB, LENA] })];
    node.start();
    const listed = { topic: "", total: 0, private: true, joined: false, last: 1, unread: 0 };
    node.client.receive({
      type: "rooms",
      rooms: ["&bob-lena", "&leads"].map((room) => ({ room, ...listed })),
    });
    expect(node.client.state.otherRooms.map(({ name }) => name)).toEqual(["&leads"]);
  });

  test("a conversation follows a rename that the page has missed, with its draft", () => {
    const node = new TestNode();
    const renamed = entry("@robert", { people: [{ name: "robert", uid: BOB.uid }] });
    node.counts = [renamed];
    node.respond = (frame) =>
      frame.type === "unread" && frame.room === "@bob"
        ? { type: "unread", rooms: [renamed], since: {} }
        : undefined;
    node.start({ rooms: ["lobby", "@bob"], drafts: new Map([["@bob", "half"]]) });
    expect(node.roomNames()).toEqual(["lobby", "@robert"]);
    expect(node.room("@robert").draft.text).toBe("half");
  });
});
