/** Tests that the web app shows the node's counts and rooms, and adds only what arrives afterwards. */
import { describe, expect, test } from "vitest";
import { onScrolled } from "../attention/unread";
import { openNextUnread } from "../threads/nextUnread";
import { markAsRead, markAsUnread } from "./catchingUp";
import { finishJump } from "./jump";
import { leaveRoom, openRoom } from "./rooms";
import {
  BOB,
  entry,
  LENA,
  MY_UID,
  newMessageFrame,
  only,
  ORIGIN,
  wireMessage,
  wireMessages,
} from "../testFrames";
import { TestClient } from "../testClient";
import { emptyLists } from "../model/state";
import { isOpening } from "../model/readState";

/** Returns a client whose user is in the lobby, and has 45 unread messages in #ops, from `bob.6` on. */
function afterLunch(): TestClient {
  const client = new TestClient();
  client.node.messages = wireMessages(1, 50).map((message) => ({ ...message, room: "ops" }));
  client.node.counts = [
    entry("lobby"),
    entry("ops", { count: 45, mentions: 1, first: { id: "bob.6", ts: 6000 } }),
  ];
  client.node.seq = 50;
  client.startAsMember();
  return client;
}

const counts = (client: TestClient, name = "ops") => [client.room(name).unread, client.room(name).mentions];
const inOps = (n: number, text = "") => newMessageFrame(n, { room: "ops", text });
const readsAfterAWhile = (client: TestClient) => {
  client.advance(1500);
  return client
    .answer()
    .filter((frame) => (frame.type === "read" || frame.type === "read_up_to") && frame.room === "ops");
};

describe("counts", () => {
  test("are the node's, plus the live messages that it has not counted", () => {
    const client = afterLunch();
    expect(counts(client)).toEqual([45, 1]);
    for (const frame of [inOps(50, "@mia"), inOps(51), inOps(52, "@mia")]) client.receive(frame);
    expect(counts(client)).toEqual([47, 2]);
  });

  test("a new private room is not listed until the node has said whether it is a conversation", () => {
    const client = afterLunch();
    client.receive({ type: "joined", room: "&bob-lena" });
    expect(client.state.counts.unnamed).toEqual(["&bob-lena"]);
    client.node.counts.push(entry("&bob-lena", { people: [BOB, LENA] }));
    client.answer();
    expect([client.state.counts.unnamed, client.room("&bob-lena").people.length]).toEqual([[], 2]);
  });

  test("a message that arrives while the node counts is counted once", () => {
    const client = afterLunch();
    client.receive({ type: "unread_changed", room: "ops" });
    for (const n of [51, 52]) client.receive(inOps(n));
    client.node.counts = [entry("ops", { count: 46 })];
    client.node.seq = 51;
    client.answer();
    expect(counts(client)).toEqual([47, 0]);
  });

  test("edits, deletions and reading elsewhere ask the node again, one request at a time", () => {
    const client = afterLunch();
    const update = { type: "message_update", room: "ops", id: "bob.40", ts: 9, origin: ORIGIN } as const;
    client.receive({ ...update, seq: 51, text: "@mia" });
    client.receive({ ...update, seq: 52, deleted: true });
    client.receive({ type: "read", room: "ops", since: { [ORIGIN]: 48 } });
    const sent = client.takeSent();
    expect(sent).toMatchObject([{ type: "unread", room: "ops" }]);
    client.node.counts = [entry("ops", { count: 2 })];
    expect(client.answer(sent)).toHaveLength(2);
    expect(counts(client)).toEqual([2, 0]);
  });

  test("a count from before the user read the room does not come back", () => {
    const client = afterLunch();
    client.receive({ type: "unread_changed", room: "ops" });
    const stale = client.takeSent();
    client.run(markAsRead, "ops");
    client.answer(stale);
    client.node.counts = [];
    client.advance(1500);
    client.answer();
    expect(counts(client)).toEqual([0, 0]);
  });
});

describe("catching up", () => {
  test("a room opens at its first unread message, and is read only at its end", () => {
    const client = afterLunch();
    client.run(openNextUnread);
    client.answer();
    expect(client.room("ops")).toMatchObject({
      unread: 45,
      reading: { firstUnread: "bob.6", jumpTarget: "bob.6" },
      history: { hasNewer: false },
    });
    client.run(finishJump, "ops");
    expect(readsAfterAWhile(client)).toEqual([]);
    client.run(onScrolled, "ops", true);
    expect(readsAfterAWhile(client)).toMatchObject([{ id: "bob.50" }]);
    expect(counts(client)).toEqual([0, 0]);
  });

  test("a room that is marked as unread stays so until the user comes back to it", () => {
    const client = afterLunch();
    client.run(openRoom, "ops");
    client.answer();
    client.run(onScrolled, "ops", true);
    client.run(markAsUnread, "bob.50");

    expect(client.answer().map(({ type }) => type)).toEqual([
      "read_up_to",
      "mark_unread",
      "unread",
      "unread",
    ]);
    client.run(onScrolled, "ops", true);
    expect([readsAfterAWhile(client), counts(client)]).toEqual([[], [1, 0]]);
    for (const name of ["lobby", "ops"]) client.run(openRoom, name);
    client.run(onScrolled, "ops", true);
    expect(readsAfterAWhile(client)).toHaveLength(1);
  });
});

describe("the user's rooms", () => {
  test("a start opens the rooms of which the user is a member, and closes those left elsewhere", () => {
    const client = new TestClient();
    client.node.counts = [entry("lobby"), entry("ops"), entry("old", { membership: "left" })];
    const sent = client.startAsMember({ rooms: ["lobby", "old"] });
    expect(client.roomNames()).toEqual(["lobby", "ops"]);
    expect([only("leave", sent), only("add_member", sent)]).toMatchObject([[{ room: "old" }], []]);
  });

  test("a join that the user asks for makes them a member, and leaving elsewhere closes the room", () => {
    const client = afterLunch();
    client.run(openRoom, "tea");
    const left = {
      type: "member_changed",
      room: "tea",
      user: { name: "mia", uid: MY_UID },
      member: false,
    } as const;
    client.receive(left);
    expect(only("add_member", client.answer())).toMatchObject([{ room: "tea" }]);
    client.receive(left);
    expect(client.roomNames()).toEqual(["lobby", "ops"]);
  });

  test("an answer from before the user left a room does not open it again", () => {
    const client = afterLunch();
    client.receive({ type: "unread_changed" });
    const [stale] = client.takeSent();
    client.run(leaveRoom, "ops");
    client.receive({ type: "unread", re: stale?.re ?? 0, rooms: [entry("ops")], since: {} });
    expect(client.roomNames()).toEqual(["lobby"]);
  });

  test("a mention lists a room that the user is not in, until it is dismissed", () => {
    const client = afterLunch();
    client.node.counts = [entry("far", { membership: "outside", count: 1, mentions: 1 })];
    client.node.seq = 51;
    client.receive({ type: "mentioned", message: wireMessage(51, { room: "far", text: "@mia" }) });
    expect(only("join", client.answer())).toEqual([]);
    expect(counts(client, "far")).toEqual([1, 1]);
    client.node.counts = [entry("far", { membership: "outside" })];
    client.run(markAsRead, "far");
    client.answer();
    expect(client.roomNames()).not.toContain("far");
  });

  test("with 200 rooms, a start joins the shown one first, and the others with one message each", () => {
    const client = new TestClient();
    client.node.counts = Array.from({ length: 199 }, (_, n) => entry(`room${n}`));
    const [first, ...others] = only("join", client.startAsMember());
    expect([first?.room, others.length]).toEqual(["lobby", 199]);
    expect(new Set(others.map(({ limit }) => limit))).toEqual(new Set([1]));
  });

  test("a closed conversation of three is not listed among the other rooms", () => {
    const client = new TestClient();
    client.node.counts = [entry("&bob-lena", { membership: "left", people: [BOB, LENA] })];
    client.startAsMember();
    client.listRooms(["&bob-lena", "&leads"].map((room) => ({ room, private: true })));
    expect(client.state.otherRooms.map(({ name }) => name)).toEqual(["&leads"]);
  });

  test("a conversation follows a rename that the web app has missed, with its draft", () => {
    const client = new TestClient();
    const renamed = entry("@robert", { people: [{ name: "robert", uid: BOB.uid }] });
    client.node.counts = [renamed];
    client.node.override("unread", ({ type, room }) =>
      room === "@bob" ? { type, rooms: [renamed], since: {} } : undefined,
    );
    client.startAsMember({ rooms: ["lobby", "@bob"], drafts: new Map([["@bob", "half"]]) });
    expect(client.roomNames()).toEqual(["lobby", "@robert"]);
    expect(client.room("@robert").draft.text).toBe("half");
  });
});

test("counts are read in pages, and open a conversation that has news", () => {
  const client = TestClient.member();
  const group = entry("&bob-lena", {
    membership: "member",
    count: 1,
    mentions: 1,
    last: 7,
    people: [BOB, LENA],
  });
  client.node.override("unread", ({ type, after }) => ({
    type,
    since: {},
    ...(after ? { rooms: [entry("@bob")] } : { rooms: [group], next: "a" }),
  }));
  client.receive({ type: "unread_changed", room: group.room });
  expect(only("unread", client.answer())).toHaveLength(2);
  expect([client.saved["rooms"], client.room(group.room)]).toMatchObject([
    '["lobby","&bob-lena"]',
    { phase: "open", unread: 1, history: { newestTs: 7 } },
  ]);
});

test.each([
  [12, 13],
  [13, 2],
])("%i rooms that change during a count need %i requests in all", (rooms, requests) => {
  const client = TestClient.member();
  for (let n = 0; n <= rooms; n++) client.receive({ type: "unread_changed", room: `room${n}` });
  expect(only("unread", client.answer())).toHaveLength(requests);
});

test("a count that fails is repeated each second", () => {
  const client = TestClient.member();
  client.node.refuse("unread", "rate_limited");
  client.receive({ type: "unread_changed" });
  expect(only("unread", client.settle(2000))).toHaveLength(3);
});

test.each<[string, (client: TestClient) => unknown]>([
  ["refuses", (client) => client.node.refuse("unread", "no_such_room")],
  ["no longer lists", (client) => client.receive({ type: "unread_changed" })],
])("a mention from outside counts once, until the node %s its room", (_, act) => {
  const client = TestClient.member([], { notify: "on", lists: { ...emptyLists(), ignored: ["=lena"] } });
  const fields = { room: "far", text: "@mia" };
  const mention = (more = {}) =>
    client.receive({ type: "mentioned", message: wireMessage(1, { ...fields, ...more }) });
  client.post(1, fields);
  expect(mention({ uid: "lena" })).toEqual([]);
  expect(mention()).toMatchObject([{ type: "notify" }, { frame: { type: "unread" } }]);
  mention();
  expect(counts(client, "far")).toEqual([1, 1]);
  act(client);
  client.answer();
  expect(client.roomNames()).toEqual(["lobby"]);
});

test("after a refusal to count, the web app says so once, shows its rooms, counts live messages, and asks again later", () => {
  const client = new TestClient();
  client.node.refuse("unread", "bad_frame", { message: "bad keyword" });
  client.startAsMember({ rooms: ["lobby", "ops"] });
  expect(client.toasts()).toEqual(["Unread messages cannot be counted: bad keyword"]);
  client.post(1, { room: "ops" });
  expect([isOpening(client.lobby), client.state.hasRoomList, client.room("ops").unread]).toEqual([
    false,
    true,
    1,
  ]);
  expect(only("unread", client.settle(31_000))).toHaveLength(1);
  expect(client.toasts()).toEqual([]);
  client.node.restore();
  client.node.room("tea").membership = "member";
  client.settle(30_000);
  expect(client.roomNames()).toContain("tea");
});
