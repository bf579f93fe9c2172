/** Returns a client that has jumped to message 300 of 700, and has the messages 101 to 500. */
import { expect, test } from "vitest";
import type { Handler } from "../model/actionTypes";
import { trimNewest, trimOldest } from "../model/mergeMessages";
import { inCurrentRoom } from "../model/updateContext";
import { joinRoom } from "../rooms/joining";
import { jumpToMessage, onAround } from "../rooms/jump";
import { openRoom, removeRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { ORIGIN, OWN, roomFrame, wireMessage, wireMessages, only } from "../testFrames";
import { openThread } from "../threads/threads";
import { goToNewest, requestNewer, requestOlder, reopen } from "./history";
import { jumpInRoom, showUnreadOrRead } from "./jumpInRoom";
import { openInBackground } from "../rooms/roomNotices";
import type { Room } from "../model/room";
import { isOpening } from "../model/readState";

function inTheMiddle(): TestClient {
  const client = TestClient.member(wireMessages(1, 700));
  client.run(jumpToMessage, "lobby", "bob.300");
  client.answer();
  return client;
}

const range = (client: TestClient) => [client.texts()[0], client.texts().at(-1)];

test.each([
  ["older", requestOlder, ["m1", "m500"]],
  ["newer", requestNewer, ["m101", "m700"]],
])("%s messages are asked for once, only with a connection, and not beyond the end", (_, request, loaded) => {
  const client = inTheMiddle();
  const scroll = () => client.run(inCurrentRoom, request).length;
  client.loseConnection();
  expect(scroll()).toBe(0);
  client.connect();
  expect([scroll(), scroll()]).toEqual([1, 0]);
  client.answer();
  expect([range(client), scroll()]).toEqual([loaded, 0]);
});

test.each([
  ["older", requestOlder, trimOldest],
  ["newer", requestNewer, trimNewest],
])("%s messages that would leave a gap are dropped", (_, request, trim) => {
  const client = inTheMiddle();
  client.run(inCurrentRoom, request);
  trim(client.lobby, 10);
  client.answer();
  expect(client.texts()).toHaveLength(10);
});

test.each([
  [trimOldest, ["m2", "m3", "m4", "unsent"], 3],
  [trimNewest, ["m1", "m2", "m3", "unsent"], 2],
])(
  "trimming keeps messages of the same time together, and always a stored one (%#)",
  (trim, texts, count) => {
    const client = TestClient.inLobby([1, 2, 2, 3].map((ts, at) => wireMessage(at + 1, { ts })));
    client.submitText("unsent", "n1");
    for (const kept of [0, 5, 9]) trim(client.lobby, kept);
    expect(client.lobby).toMatchObject({ history: { hasOlder: false, hasNewer: false } });
    trim(client.lobby, count);
    expect(client.texts()).toEqual(texts);
  },
);

test.each<[string, Handler<[]>, string[]]>([
  ["going to the end", (context) => inCurrentRoom(context, goToNewest), ["m681", "m700"]],
  ["another jump", (context) => jumpToMessage(context, "lobby", "bob.200"), ["m101", "m500"]],
])("%s cancels a jump that is under way", (_, act, loaded) => {
  const client = inTheMiddle();
  client.run(jumpToMessage, "lobby", "bob.5");
  client.run(act);
  client.answer();
  expect([range(client), client.lobby.reading.jumpTarget === "bob.5"]).toEqual([loaded, false]);
});

test("a room that is read opens at its end again, and a jump needs a connection", () => {
  const client = inTheMiddle();
  for (const name of ["ops", "lobby"]) client.run(openRoom, name);
  client.answer();
  expect(range(client)).toEqual(["m681", "m700"]);
  client.loseConnection();
  expect(client.run(jumpToMessage, "lobby", "bob.5")).toEqual([]);
  expect(client.toasts()).toMatchInlineSnapshot(`
    [
      "This message cannot be loaded without a connection.",
    ]
  `);
});

test.each([
  ["no_such_message", 0, []],
  ["rate_limited", 30, ["rate_limited"]],
] as const)("if the first unread message gets %s, %i stay unread", (code, unread, toasts) => {
  const client = new TestClient();
  client.node.messages = wireMessages(1, 30);
  client.node.room("lobby").membership = "member";
  client.node.refuse("history", code);
  client.startAsMember();
  expect([client.lobby.unread, isOpening(client.lobby), client.toasts()]).toEqual([
    unread,
    unread > 0,
    toasts,
  ]);
});

test("missed messages reach the open thread, and count only if they are unread and from others", () => {
  const client = TestClient.member([wireMessage(1)], { sound: true });
  client.run(openThread, "bob.1");
  client.dispatch({ type: "visible", on: false });
  client.loseConnection();
  const [join] = client.signIn();
  const missed = [wireMessage(2), wireMessage(3, OWN), wireMessage(4, { reply_to: "bob.1" }), wireMessage(5)];
  expect(client.receive(roomFrame(join?.re, missed, { read: { [ORIGIN]: 2 } }))).not.toContainEqual({
    type: "play_sound",
  });
  expect([client.lobby.unread, client.state.thread?.timeline.length]).toEqual([1, 2]);
});

test("a gap in a conversation loads its newest messages without a join", () => {
  const client = TestClient.member([wireMessage(1, { room: "@bob" })], { current: "@bob" });
  client.receive({ type: "gap", room: "@bob", since: {} });
  expect(client.answer()).toMatchObject([{ type: "history" }, { type: "unread" }]);
});

test.each([
  [true, 601],
  [false, 450],
])("with folded replies: %s, a room full of replies keeps %i messages", (foldsReplies, count) => {
  const client = TestClient.member([wireMessage(1)], { foldsReplies });
  for (let n = 2; n <= 601; n++) client.post(n, { reply_to: "bob.1" });
  expect([client.lobby.timeline.length, client.lobby.threads.changed.length]).toEqual([count, 200]);
});

test("a refresh without an answer is repeated as a refresh", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.node.origin = "n1-restored";
  client.loseConnection();
  client.connect();
  client.advance(500);
  client.takeSent();
  expect(client.settle(12_000).filter((frame) => "limit" in frame)).toMatchObject([
    { type: "history", before: 1001 },
  ]);
});

test.each([
  ["hasOlder", requestOlder, 100],
  ["hasNewer", requestNewer, 501],
] as const)("%s ends with an empty page, whatever the node says", (flag, request, n) => {
  const client = inTheMiddle();
  for (const messages of [[wireMessage(n)], []]) {
    client.node.override("history", ({ type, room }) => ({ type, room, messages, more: true }));
    client.run(inCurrentRoom, request);
    client.answer();
    expect(client.lobby.history[flag]).toBe(messages.length > 0);
  }
});

test.each<[string, Handler<[Room]>, string[]]>([
  ["reopening", reopen, ["around"]],
  ["going to the end", goToNewest, ["join", "missed"]],
  [
    "a jump to a loaded message",
    (context, room) => jumpInRoom(context, room, "bob.200"),
    ["join", "older", "missed"],
  ],
  [
    "the answer to a jump",
    (context, { name: room }) =>
      onAround(
        context,
        { type: "history", room, messages: [wireMessage(1)], more: false },
        { kind: "around", room, id: "bob.1", isQuiet: false, waitsSince: 0 },
      ),
    ["join", "around", "missed"],
  ],
  ["closing", (context, { name }) => removeRoom(context, name), []],
])("%s drops the requests that would undo it, and none of another room", (_, handler, kept) => {
  const client = inTheMiddle();
  const pending = client.state.pendingRequests;
  const kinds = ["join", "around", "older", "newest", "missed"] as const;
  for (const room of ["lobby", "ops"])
    for (const kind of kinds) {
      const fields = { room, waitsSince: client.now, resumed: true, id: "", isQuiet: false, boundaryTs: 0 };
      pending[room + kind] =
        kind === "join" || kind === "around"
          ? { ...fields, kind }
          : { ...fields, kind: "history", mode: kind };
    }
  client.run(inCurrentRoom, handler);
  expect(["lobby", "ops"].map((room) => kinds.filter((kind) => pending[room + kind]))).toEqual([kept, kinds]);
});

test.each<[string, Handler<[Room]>, number]>([
  ["a join", joinRoom, 0],
  ["a jump", (context, room) => jumpInRoom(context, room, "bob.1"), 0],
  ["the join of another room", (context) => openInBackground(context, "ops"), 1],
])("whether older messages are asked for during %s", (_, handler, count) => {
  const client = inTheMiddle();
  client.run(inCurrentRoom, handler);
  expect(client.run(inCurrentRoom, requestOlder)).toHaveLength(count);
});

test("a catch-up starts again after a temporary error, and ends when it makes no progress", () => {
  const client = TestClient.member([wireMessage(1, { room: "@bob" })], { current: "@bob" });
  client.node.refuse("history", "rate_limited");
  client.run(inCurrentRoom, joinRoom);
  client.answer();
  expect(client.room()).toMatchObject({ phase: "open", history: { catchUpPages: null } });
  client.node.override("history", ({ type, room }) => ({ type, room, messages: [], more: true }));
  expect(client.settle(1000)).toMatchObject([{ type: "history", since: { [ORIGIN]: 1 } }]);
});

test("the first unread message is fetched once, and the room stays unread meanwhile", () => {
  const client = new TestClient();
  client.node.messages = wireMessages(1, 30);
  client.node.room("lobby").membership = "member";
  client.start({ name: "mia", token: "token" });
  expect(only("history", client.connect("history"))).toMatchObject([{ id: "bob.1" }]);
  expect([client.run(inCurrentRoom, showUnreadOrRead), client.lobby.unread]).toEqual([[], 30]);
});
