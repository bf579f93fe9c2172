import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { newMessageFrame, wireMessage, wireMessages } from "../testFrames";
import { openThread } from "../threads/threads";

test("expired messages leave the room and its unread count", () => {
  const client = TestClient.inLobby(wireMessages(1, 2));
  client.dispatch({ type: "visible", on: false });
  for (const n of [3, 4]) client.receive(newMessageFrame(n));
  expect(client.lobby.unread).toBe(2);
  client.receive({ type: "expired", before: wireMessage(4).ts });
  expect(client.texts()).toEqual([wireMessage(4).text]);
  expect([client.lobby.unread, client.lobby.reading.firstUnread]).toEqual([1, wireMessage(4).id]);
});

test("the limit of another room drops nothing", () => {
  const client = TestClient.inLobby(wireMessages(1, 2));
  client.receive({ type: "expired", room: "ops", before: wireMessage(3).ts });
  expect(client.texts()).toHaveLength(2);
});

test("expired messages leave the open thread too, and nothing older is asked for", () => {
  const client = TestClient.member(wireMessages(1, 30));
  client.run(openThread, "bob.15");
  client.receive({ type: "expired", before: 5000 });
  expect(client.lobby.history.hasOlder).toBe(true);
  client.receive({ type: "expired", before: 20_000 });
  expect([
    client.state.thread?.timeline.length,
    client.lobby.history.hasOlder,
    client.lobby.reading.firstUnread,
  ]).toEqual([0, false, null]);
});
