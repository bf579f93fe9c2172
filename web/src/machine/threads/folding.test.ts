/** Tests which replies a room shows, and the lines that lead to the others. */
import { expect, test } from "vitest";
import type { WireMessage } from "../../protocol/frames";
import { foldThreads, isFolded } from "./folding";
import { TestClient } from "../testClient";
import { wireMessage, OWN } from "../testFrames";

const reply = (n: number, to: number, more: Partial<WireMessage> = {}) =>
  wireMessage(n, { reply_to: `bob.${to}`, ...more });

/** Returns the lobby's rows: a message as its text, and a line as what it tells of its thread. */
function rows(messages: WireMessage[], firstUnread: number | null = null): unknown[] {
  const client = new TestClient();
  client.node.messages = messages;
  client.startAsMember();
  const { state, lobby } = client;
  lobby.firstUnread = firstUnread === null ? null : `bob.${firstUnread}`;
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

test("unread replies to an old message get one line, and those to a new one need none", () => {
  const messages = [wireMessage(1), reply(2, 1), reply(3, 1), wireMessage(4), reply(5, 4), reply(6, 3)];
  expect(rows(messages, 3)).toMatchObject(["m1", "m4", { id: "bob.1", unread: 2, mention: null }]);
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
