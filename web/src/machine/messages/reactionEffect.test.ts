import { expect, test } from "vitest";
import * as signs from "../model/reactionSigns";
import type { Message } from "../model/state";
import { TestClient } from "../testClient";
import { wireMessage } from "../testFrames";
import { reactionEffect } from "./reactionEffect";

function effectOn(changes: Partial<Message>, emoji: string): string | undefined {
  const client = TestClient.member([wireMessage(1)]);
  return reactionEffect(client.state, { ...(client.messages()[0] as Message), ...changes }, emoji)?.offer;
}

test.each(Object.values(signs))("%s says what it does to a page in a thread", (sign) => {
  expect(effectOn({ replyTo: "first", reactions: { "🚨": ["bob"] } }, sign)).toBeDefined();
});

test.each([
  ["👍", {}, undefined],
  ["✅", {}, undefined],
  ["🚨", {}, undefined],
  ["📌", {}, "Pin for everybody"],
  ["📌", { "📌": ["mia"] }, "Remove your pin"],
  ["✅", { "🚨": ["bob"] }, "Acknowledge the page"],
  ["✅", { "🚨": ["bob"], "✅": ["mia"] }, "Take back your acknowledgement"],
  ["✅", { "🚨": ["bob"], "✅": ["lena"] }, undefined],
])("%s on bob's message with %j: %s", (emoji, reactions, effect) => {
  expect(effectOn({ reactions }, emoji)).toBe(effect);
});

test.each([
  ["👍", undefined],
  ["📌", "Pinned for everybody."],
  ["✅", "Acknowledged the page."],
  ["🚨", "Showed this reply in the room, without paging."],
])("a typed /react %s says what it has done", (emoji, done) => {
  const page = wireMessage(2, { reply_to: "bob.1", reactions: { "🚨": ["bob"] } });
  const client = TestClient.member([wireMessage(1), page]);
  client.submitText(`/react ${emoji}`, "n1");
  expect(client.outbox().map(({ body }) => body)).toMatchObject([{ id: page.id, emoji, on: true }]);
  expect(client.lobby.note?.text).toBe(done);
});

test("a typed /react ✅ on an open page is an acknowledgement, which only the node confirms", () => {
  const client = TestClient.member([wireMessage(1)]);
  const page = { room: "lobby", id: "bob.1", from: "bob", text: "down", people: [], since: 1, round: 0 };
  client.receive({
    type: "urgent_messages",
    messages: [{ ...page, state: "open", alert: "show", may_acknowledge: true }],
  });
  client.submitText("/react ✅", "n1");
  expect(client.outbox().map(({ body }) => body)).toEqual([{ kind: "acknowledge", id: "bob.1" }]);
  expect(client.lobby.note).toBeNull();
});

test("without a connection, a typed /react says that its effect waits", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.loseConnection();
  client.submitText("/react 📌", "n1");
  expect(client.lobby.note?.text).toBe("Waiting for a connection: Pin for everybody.");
});
