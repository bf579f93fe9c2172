/** Tests which replies a room shows, and the lines that lead to the others. */
import { expect, test } from "vitest";
import type { WireMessage } from "../../protocol/frames";
import type { ThreadState } from "../../protocol/generated";
import { foldThreads } from "./folding";
import { TestClient } from "../testClient";
import { wireMessage, OWN } from "../testFrames";
import { IndexedList } from "../model/indexedList";
import type { Message, Room } from "../model/room";
import type { State } from "../model/state";
import { trimOldest } from "../model/mergeMessages";
import { isFolded } from "../attention/foldedReplies";

const reply = (n: number, to: number, more: Partial<WireMessage> = {}) =>
  wireMessage(n, { reply_to: `bob.${to}`, ...more });

const followed = (id: string, unread: number): ThreadState => ({
  room: "lobby",
  id,
  from: "bob",
  text: "",
  replies: unread,
  last: 0,
  following: true,
  unread,
});

/** Returns the lobby's rows: a message as its text, and a line as what it tells of its thread. */
function rows(
  messages: WireMessage[],
  firstUnread: number | null = null,
  threads: ThreadState[] = [],
): unknown[] {
  const client = new TestClient();
  client.node.messages = messages;
  client.startAsMember();
  const { state, lobby } = client;
  lobby.reading.firstUnread = firstUnread === null ? null : `bob.${firstUnread}`;
  state.attention.unreadThreads = new IndexedList(threads);
  const { pointers } = foldThreads(state, lobby);
  return client
    .messages()
    .flatMap((one): unknown => (isFolded(state, lobby, one) ? (pointers.get(one.id) ?? []) : one.text));
}

test("a thread that is read leaves only its first message in the room", () => {
  expect(rows([wireMessage(1), reply(2, 1, { text: "@mia yes" }), reply(3, 2), wireMessage(4)])).toEqual([
    "m1",
    "m4",
  ]);
});

test("a followed thread above the new messages gets one line, with the node's count", () => {
  const messages = [wireMessage(1), reply(2, 1), wireMessage(3), reply(4, 3), wireMessage(5), wireMessage(6)];
  expect(rows(messages, 3, [followed("bob.1", 5), followed("bob.3", 1)])).toMatchObject([
    "m1",
    { id: "bob.1", unread: 5, mention: null },
    "m3",
    "m5",
    "m6",
  ]);
  expect(rows(messages, 3)).toEqual(["m1", "m3", "m5", "m6"]);
});

test("a new mention in a thread always gets a line", () => {
  expect(rows([wireMessage(1), reply(2, 1, { text: "@room look" }), reply(3, 1)], 1)).toMatchObject([
    "m1",
    { mention: "bob.2" },
  ]);
});

test("a room whose loaded messages are all replies does not look empty", () => {
  expect(rows([reply(8, 1), reply(9, 8)])).toMatchObject([{ id: "bob.1", replies: 2 }]);
});

test("urgent replies and those of the chat itself stay in the room", () => {
  const messages = [
    wireMessage(1),
    reply(2, 1, { reactions: { "🚨": ["bob"] } }),
    reply(3, 2, { uid: "alarms" }),
  ];
  expect(rows(messages)).toEqual(["m1", "m2", "m3"]);
});

test("deleted replies, and the user's own, lead to no line", () => {
  expect(rows([wireMessage(1), reply(2, 1, { deleted: true }), reply(3, 1, OWN)], 2)).toEqual(["m1"]);
});

test.each<[string, (room: Room, state: State) => unknown, boolean, number]>([
  ["it was also sent to the room", (room) => (room.threads.broadcasts["lena.2"] = true), false, 0],
  ["it is an unread mention", () => undefined, true, 1],
  ["it was seen in its thread", (room) => (room.threads.seen["bob.1"] = 2000), true, 0],
  ["its author is ignored", (_, state) => (state.lists.ignored = ["=lena"]), true, 0],
  [
    "the node has no earlier message",
    (room) => [trimOldest(room, 1), (room.threads.roots["lena.2"] = "lena.2")],
    false,
    0,
  ],
  ["folding is off", (_, state) => (state.foldsReplies = false), false, 0],
])("whether a reply is folded and gets a line if %s", (_, arrange, folded, lines) => {
  const { state, lobby } = TestClient.member([wireMessage(1), reply(2, 1, { uid: "lena", text: "@mia" })]);
  const message = lobby.timeline.at(1) as Message;
  lobby.reading.firstUnread = message.id;
  arrange(lobby, state);
  expect([isFolded(state, lobby, message), foldThreads(state, lobby).pointers.size]).toEqual([folded, lines]);
  expect(isFolded(state, lobby, { ...message, status: "failed" })).toBe(false);
});

test("an unread reply that stays in the room needs no line", () => {
  const { state, lobby } = TestClient.member([wireMessage(1), reply(2, 1, { uid: "alarms" })]);
  lobby.reading.firstUnread = "alarms.2";
  expect(foldThreads(state, lobby).pointers.size).toBe(0);
});
