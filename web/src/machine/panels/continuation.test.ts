import { describe, expect, test } from "vitest";
import { startReply } from "../messages/composer";
import { continueInPrivate } from "./continuation";
import { openCreatedRoom } from "./privateRooms";
import { openRoom } from "../rooms/rooms";
import { currentRoom, type Room } from "../model/state";
import { TestClient } from "../testClient";
import { newMessageFrame, roomFrame, wireMessage } from "../testFrames";

const BOB = { name: "bob", uid: "bob" };

function continuation(client: TestClient) {
  const overlay = continueInPrivate(client.state, currentRoom(client.state) as Room);
  if (overlay.kind !== "create_room") throw new Error(overlay.kind);
  return overlay;
}

describe("a conversation that goes on in a private room", () => {
  test("proposes a name and the people, and quotes the newest message", () => {
    const client = TestClient.inLobby([wireMessage(1), wireMessage(2, { text: "one\ntwo" })], {
      users: [BOB],
    });
    expect(continuation(client)).toEqual({
      kind: "create_room",
      name: "lobby-private",
      people: ["bob"],
      draft: "> bob in #lobby:\n> one\n> two\n\n",
    });
  });

  test("quotes the message that the user is answering, and shortens a long one", () => {
    const client = TestClient.inLobby([wireMessage(1, { text: "x".repeat(900) }), wireMessage(2)]);
    client.run(startReply, "bob.1");
    expect(continuation(client).draft).toBe(`> bob in #lobby:\n> ${"x".repeat(600)}…\n\n`);
  });

  test("takes the names of both people from a direct conversation", () => {
    const client = TestClient.inLobby();
    client.receive(newMessageFrame(1, { room: "@Bob" }));
    client.run(openRoom, "@Bob");
    expect(continuation(client)).toMatchObject({ name: "mia-bob", people: ["Bob"] });
  });

  test("puts the quote into the new room's composer, and sends nothing", () => {
    const client = TestClient.inLobby();
    const created = roomFrame(1, [], { room: "&leads", private: true, created: true });
    if (created.type !== "room") throw new Error("no room");
    const effects = client.run(openCreatedRoom, created, "> a quote\n\n");
    expect(currentRoom(client.state)).toMatchObject({ name: "&leads", draft: { text: "> a quote\n\n" } });
    expect(effects).toContainEqual({ type: "save_draft", room: "&leads", text: "> a quote\n\n" });
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
  });
});
