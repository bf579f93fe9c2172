/** Tests that the page finds the first unread message of a room, and jumps to it. */
import { describe, expect, test } from "vitest";
import { jumpToFirstUnread } from "./firstUnread";
import { openRoom } from "./rooms";
import { findRoom } from "../model/state";
import { newMessageFrame, ORIGIN, TestClient, wireMessage, wireMessages } from "../testClient";

const jump = (client: TestClient) => {
  client.takeSent();
  client.run(jumpToFirstUnread, "lobby");
  return client.takeSent();
};

describe("the way to the first unread message", () => {
  test("a loaded message is shown at once", () => {
    const client = TestClient.inLobby(wireMessages(100, 119), { more: true, read: { [ORIGIN]: 104 } });
    expect(jump(client)).toEqual([]);
    expect(client.lobby).toMatchObject({ firstUnread: "bob.105", jumpTarget: "bob.105", following: false });
  });

  test("if all loaded messages are unread, the server tells which message is the first", () => {
    const client = TestClient.inLobby(wireMessages(100, 119), { more: true, read: { [ORIGIN]: 7 } });
    const [question] = jump(client);
    expect(question).toMatchObject({ type: "history", since: { [ORIGIN]: 7 } });
    const answer = { type: "history", room: "lobby", more: true } as const;
    client.receive({
      ...answer,
      re: question?.re ?? 0,
      messages: wireMessages(8, 60),
      since: { [ORIGIN]: 60 },
    });
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "history", id: "bob.8" });
    client.receive({ ...answer, re: request?.re ?? 0, messages: wireMessages(1, 8) });
    expect(client.lobby).toMatchObject({ firstUnread: "bob.8", jumpTarget: "bob.8", hasNewer: true });
  });

  test("a direct conversation has a `New` line too", () => {
    const client = TestClient.inLobby();
    for (const n of [1, 2]) client.receive(newMessageFrame(n, { room: "@bob" }));
    client.run(openRoom, "@bob");
    const [request] = client.takeSent().filter((frame) => frame.type === "history");
    const messages = [5, 6, 7, 8].map((n) => wireMessage(n, { room: "@bob" }));
    client.receive({ type: "history", re: request?.re ?? 0, room: "@bob", messages, more: false });
    expect(findRoom(client.state, "@bob")).toMatchObject({ unread: 0, firstUnread: "bob.7" });
  });
});
