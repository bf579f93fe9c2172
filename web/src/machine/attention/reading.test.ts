import { expect, test } from "vitest";
import { markAsUnread, markAsRead, removeSeenLine } from "../rooms/catchingUp";
import { finishJump, jumpToMessage } from "../rooms/jump";
import { onMessagesSeen, onMessagesSkipped } from "./reading";
import { onScrolled, onRoomCovered } from "./unread";
import { openRoom } from "../rooms/rooms";
import { entry, only, wireMessages, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";
import { foldThreads } from "../threads/folding";
import { goToNewest } from "../messages/history";

import { setPanel, undoToast } from "../panels/ui";
import { isHeld, type Reading } from "../model/readState";

/** Returns a tab in the lobby, at the first of its 20 messages, which are all unread. */
function inBacklog(): TestClient {
  const client = new TestClient();
  client.node.messages = wireMessages(1, 20);
  client.node.seq = 20;
  unreadFrom(client, 1);
  client.startAsMember();
  client.run(finishJump, "lobby");
  return client;
}

function unreadFrom(client: TestClient, first: number): void {
  client.node.counts = [
    entry("lobby", { count: 21 - first, first: { id: `bob.${first}`, ts: first * 1000 } }),
  ];
}

function readsOf(client: TestClient): string[] {
  client.advance(1000);
  const reads = client.answer().filter(({ type }) => type.startsWith("read"));
  return reads.map((frame) => ("id" in frame ? `${frame.type} ${frame.id}` : frame.type));
}

test("what was on the screen is read, and the New line stays meanwhile", () => {
  const client = inBacklog();
  client.run(onMessagesSeen, "bob.1", "bob.5");
  client.run(onMessagesSeen, "bob.3", "bob.8");
  expect(readsOf(client)).toEqual(["read_up_to bob.8"]);
  unreadFrom(client, 9);
  client.receive({ type: "unread_changed", room: "lobby" });
  client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(client)).toEqual([]);
  expect(client.room("lobby")).toMatchObject({ unread: 12, reading: { firstUnread: "bob.1" } });
  client.submitText("/join ops", "n1");
  expect(client.room("lobby").reading.firstUnread).toBe("bob.9");
});

test("scrolling that skips messages reads nothing at the end, until the reader is back", () => {
  const client = inBacklog();
  client.run(onMessagesSeen, "bob.1", "bob.5");
  client.run(onMessagesSkipped, false);
  client.run(onScrolled, "lobby", true);
  client.run(onMessagesSeen, "bob.16", "bob.20");
  expect(readsOf(client)).toEqual(["read_up_to bob.5"]);
  client.run(onScrolled, "lobby", false);
  client.run(onMessagesSeen, "bob.6", "bob.10");
  expect(readsOf(client)).toEqual(["read_up_to bob.10"]);
});

test("a window that the user does not look at reads nothing", () => {
  const client = inBacklog();
  client.dispatch({ type: "focused", on: false });
  client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(client)).toEqual([]);
});

test("a jump reads its message alone, even at the end, until the user sees the first unread one", () => {
  const client = inBacklog();
  client.run(jumpToMessage, "lobby", "bob.19");
  client.run(finishJump, "lobby");
  client.run(onScrolled, "lobby", true);
  client.run(onMessagesSeen, "bob.15", "bob.20");
  expect(readsOf(client)).toEqual(["read_message bob.19"]);
  client.run(onScrolled, "lobby", false);
  client.run(onMessagesSeen, "bob.1", "bob.5");
  expect(readsOf(client)).toEqual(["read_up_to bob.5"]);
});

test("a room that is marked as unread stays so after a reload, until the user leaves it", () => {
  const before = inBacklog();
  before.run(markAsUnread, "bob.20");
  const client = new TestClient();
  client.node.messages = wireMessages(1, 20);
  unreadFrom(client, 20);
  client.startAsMember({ current: "lobby", lists: before.state.lists });
  client.run(finishJump, "lobby");
  client.run(onScrolled, "lobby", true);
  expect(readsOf(client)).toEqual([]);
  client.submitText("/join ops", "n1");
  expect(client.state.lists.held).toEqual([]);
});

test("a tab that folds replies says so", () => {
  const client = new TestClient();
  client.startAsMember();
  client.post(1, { reply_to: "bob.0" });
  client.advance(1000);
  expect(only("read_up_to", client.answer())).toMatchObject([{ id: "bob.1", folded: true }]);
});

test.each(["offline", "offline, with a new message", "just before an outage"])(
  "a room that is opened %s keeps the unread messages that are not loaded",
  (when) => {
    const client = new TestClient();
    client.node.messages = wireMessages(1, 200);
    client.node.seq = 200;
    client.node.counts = [entry("ops"), entry("lobby", { count: 200, first: { id: "bob.1", ts: 1000 } })];
    client.startAsMember({ rooms: ["lobby", "ops"], current: "ops" });
    client.settle();
    if (when.startsWith("offline")) client.loseConnection();
    client.run(openRoom, "lobby");
    client.run(onMessagesSeen, "bob.195", "bob.200");
    if (when.endsWith("message")) client.submitText("hello", "n1");
    if (when.endsWith("outage")) client.loseConnection();
    client.run(onScrolled, "lobby", true);
    expect(client.lobby.unread).toBe(200);
    const sent = client.connect();
    expect([...sent.filter(({ type }) => type.startsWith("read")), ...readsOf(client)]).toEqual([]);
    expect(client.lobby).toMatchObject({ unread: 200, reading: { jumpTarget: "bob.1" } });
  },
);

test("leaving a room sends how far it was read, and ends all that belongs to the visit", () => {
  const client = inBacklog();
  client.run(onMessagesSeen, "bob.1", "bob.5");
  client.run(jumpToMessage, "lobby", "bob.9");
  client.post(21);
  expect(client.run(openRoom, "ops")).toContainEqual({ type: "focus_composer" });
  expect(only("read_up_to", client.takeSent())).toMatchObject([{ id: "bob.5" }]);
  expect(client.lobby).toMatchObject({
    reading: {
      following: true,
      newMessagesBelow: 0,
      jumpTarget: null,
      mode: "reading",
      jumpedTo: null,
      readUpTo: null,
    },
  });
});

test.each([
  ["rate_limited", ["read_up_to bob.5"]],
  ["no_such_message", []],
] as const)("after %s, the web app repeats %j", (code, repeated) => {
  const client = inBacklog();
  client.node.refuse("read_up_to", code);
  client.run(onMessagesSeen, "bob.1", "bob.5");
  expect([readsOf(client), readsOf(client)]).toEqual([["read_up_to bob.5"], repeated]);
});

test("a covered room is read when it is uncovered, and its New line goes afterwards", () => {
  const client = TestClient.member();
  client.run(onRoomCovered, true);
  client.post(1, { text: "@mia" });
  client.run(onMessagesSeen, "bob.1", "bob.1");
  client.run(removeSeenLine, "lobby");
  expect([readsOf(client), client.lobby.reading.firstUnread]).toEqual([[], "bob.1"]);
  client.run(onRoomCovered, false);
  client.run(removeSeenLine, "lobby");
  expect(client.lobby).toMatchObject({
    unread: 0,
    mentions: 0,
    counting: { arrivals: [] },
    reading: { newMessagesBelow: 0, firstUnread: null },
  });
});

test("a room that another device marks as unread stays so, until the user marks it as read", () => {
  const client = TestClient.member(wireMessages(1, 2), { rooms: ["lobby", "ops"] });
  client.post(3, { room: "ops" });
  client.node.room("lobby").readSeq = 1;
  client.receive({ type: "unread_changed", room: "lobby" });
  client.settle();
  expect(client.lobby).toMatchObject({ unread: 1, reading: { mode: "held" } });
  client.run(markAsRead, "lobby");
  expect(client.state.rooms).toMatchObject([
    { unread: 0, reading: { mode: "reading", firstUnread: null }, counting: { countedFromTs: null } },
    { unread: 1 },
  ]);
});

test("a busy room sends one read marker a second", () => {
  const client = TestClient.member();
  expect([1, 2, 3, 4].map((n) => (client.post(n), only("read", client.settle(500)).length))).toEqual([
    1, 0, 1, 0,
  ]);
});

test.each<{ isCopy?: boolean; reading?: Partial<Reading> }>([
  { isCopy: true },
  { reading: { mode: "held" } },
  { reading: { jumpTarget: "bob.9" } },
  { reading: { readUpTo: { id: "bob.8", ts: 8000, isPending: false } } },
])("nothing on the screen is read in a room with %j", (fields) => {
  const client = inBacklog();
  client.lobby.isCopy = fields.isCopy ?? false;
  Object.assign(client.lobby.reading, fields.reading);
  for (const [first, last] of [
    [1, 5],
    [0, 5],
    [1, 99],
  ])
    client.run(onMessagesSeen, `bob.${first}`, `bob.${last}`);
  expect(readsOf(client)).toEqual([]);
});

test.each<[string, (client: TestClient) => unknown]>([
  ["is marked as unread", (client) => client.run(markAsUnread, "bob.1")],
  ["is read", (client) => client.run(markAsRead)],
  ["has no connection", (client) => client.loseConnection()],
])("a jump reads nothing in a room that %s", (_, arrange) => {
  const client = inBacklog();
  arrange(client);
  client.run(jumpToMessage, "lobby", "bob.19");
  expect(client.run(finishJump, "lobby")).toEqual([]);
});

test.each<[string, (client: TestClient) => unknown]>([
  ["going to the end", (client) => client.run(goToNewest, client.lobby)],
  ["a refusal", (client) => [client.node.refuse("mark_unread", "forbidden"), client.answer()]],
  [
    "reading elsewhere during an outage",
    (client) => [client.loseConnection(), (client.node.counts = []), client.connect()],
  ],
])("%s ends the mark as unread", (_, act) => {
  const client = inBacklog();
  client.run(onMessagesSeen, "bob.1", "bob.5");
  client.run(markAsUnread, "bob.1");
  expect(client.lobby).toMatchObject({ reading: { mode: "held", readUpTo: null } });
  act(client);
  expect(isHeld(client.lobby)).toBe(false);
});

test.each([
  [999, null],
  [1000, "bob.1"],
  [2999, "bob.1"],
  [3000, null],
])("after an absence from 1000 to 3000 ms, a late message from %i ms puts the New line at %s", (ms, line) => {
  const client = TestClient.member();
  const ts = (client.now + ms) * 1000;
  for (const on of [false, false, true, true]) {
    client.settle(1000);
    client.dispatch({ type: "focused", on });
  }
  client.post(1, { ts });
  expect(client.lobby.reading.firstUnread).toBe(line);
});

test.each([
  [3, 0],
  [4, 4],
])("of %i messages during an absence, %i stay unread at the return", (count, unread) => {
  const client = TestClient.member();
  client.dispatch({ type: "visible", on: false });
  for (let n = 1; n <= count; n++) client.post(n);
  client.dispatch({ type: "visible", on: true });
  expect(client.lobby).toMatchObject({
    unread,
    reading: { isQuietJump: unread > 0, following: unread === 0 },
  });
});

test("a mention that the user sees arrive updates the open list of mentions, and gets a line if it is a reply", () => {
  const client = TestClient.member([wireMessage(1)]);
  const lines = () => [...foldThreads(client.state, client.lobby).pointers.values()];
  const ts = client.now * 1000;
  client.post(2, { ts, text: "@mia" });
  client.run(setPanel, "mentions");
  client.post(3, { ts });
  client.post(4, { ts, text: "@mia", reply_to: "bob.1" });
  expect([client.state.notificationCount, lines()]).toMatchObject([1, [{ mention: "bob.4", unread: 0 }]]);
  client.run(openRoom, "ops");
  expect(lines()).toEqual([]);
});

test("marking all as read says what it did, and can be undone", () => {
  const client = TestClient.member([], { rooms: ["lobby", "ops", "dev"] });
  for (const [n, room] of ["ops", "ops", "dev"].entries()) client.post(n + 1, { room });
  const counts = () => (client.settle(), [client.room("ops").unread, client.room("dev").unread]);
  client.run(markAsRead);
  expect(counts()).toEqual([0, 0]);
  client.run(markAsRead);
  client.answer();
  expect(client.toasts()).toEqual(["Marked 2 rooms as read.", "Nothing was unread."]);
  client.run(undoToast, client.state.toasts[0]?.id ?? 0);
  expect(counts()).toEqual([2, 1]);
});
