/** Tests of a direct conversation whose partner takes another name. */
import { expect, test } from "vitest";
import { changeDraft } from "../messages/composer";
import { requestOlder } from "../messages/history";
import { openRoom } from "./rooms";
import { currentRoom } from "../model/state";
import { TestClient } from "../testClient";
import { inCurrentRoom } from "../model/updateContext";
import { wireMessage, BOB, LENA } from "../testFrames";
import { showConversation } from "./conversations";

const RENAMED = { type: "renamed", uid: "bob", from: "bob", to: "robert" } as const;

function talkingToBob(): TestClient {
  const client = TestClient.inLobby();
  client.run(openRoom, "@bob");
  const re = client.takeSent().find((frame) => frame.type === "history")?.re ?? 0;
  const messages = [wireMessage(5, { room: "@bob" })];
  client.receive({ type: "history", re, room: "@bob", messages, more: true });
  return client;
}

test("the draft, the unsent messages and the muting move to the new name", () => {
  const client = talkingToBob();
  client.state.lists.muted = ["@bob"];
  client.submitText("first", "n1");
  client.submitText("second", "n2");
  client.run(changeDraft, "half a thought");
  const effects = client.receive(RENAMED);
  expect(effects).toContainEqual({ type: "save_draft", room: "@robert", text: "half a thought" });
  expect(effects).toContainEqual({ type: "save_draft", room: "@bob", text: "" });
  expect(client.outbox().map((entry) => entry.room)).toEqual(["@robert", "@robert"]);
  expect(client.state.lists.muted).toEqual(["@robert"]);
  client.takeSent();
  client.advance(500);
  expect(client.takeSent()).toContainEqual(expect.objectContaining({ room: "@robert", nonce: "n1" }));
});

test("a catch-up that was in flight continues under the new name", () => {
  const client = talkingToBob();
  client.loseConnection();
  client.connect("history");
  client.receive(RENAMED);
  const request = client.takeSent().find((frame) => frame.type === "history");
  expect(request).toMatchObject({ room: "@robert" });
  const messages = [wireMessage(6, { room: "@robert" })];
  client.receive({ type: "history", re: request?.re ?? 0, room: "@robert", messages, more: false });
  expect(currentRoom(client.state)).toMatchObject({
    timeline: { length: 2 },
    history: { catchUpPages: null },
  });
});

test("a page of history that was in flight does not block the next one", () => {
  const client = talkingToBob();
  client.run(inCurrentRoom, requestOlder);
  client.takeSent();
  client.receive(RENAMED);
  const request = client.takeSent().find((frame) => frame.type === "history");
  expect(request).toMatchObject({ room: "@robert" });
  client.receive({ type: "history", re: request?.re ?? 0, room: "@robert", messages: [], more: false });
  client.run(inCurrentRoom, requestOlder);
  expect(client.takeSent()).toMatchObject([{ type: "history", room: "@robert", before: 5000 }]);
});

test.each<[string, (client: TestClient) => unknown, string[]]>([
  ["its old name was somebody else's", (client) => client.receive({ ...RENAMED, uid: "newbob" }), ["@bob"]],
  [
    "its new name has another person's conversation",
    (client) => [client.run(openRoom, "@robert"), client.receive(RENAMED)],
    ["@bob", "@robert"],
  ],
  [
    "its new name is open already",
    (client) => [
      client.run(showConversation, { type: "conversation", room: "@robert", people: [{ ...BOB }] }),
      client.receive(RENAMED),
    ],
    ["@robert"],
  ],
])("the conversations after a renaming if %s", (_, act, names) => {
  const client = talkingToBob();
  act(client);
  expect([client.roomNames(), client.state.groups]).toEqual([["lobby", ...names], []]);
});

test("the counts move only the conversation with the same person", () => {
  const client = TestClient.member([], { rooms: ["lobby", "@lena", "@bob"] });
  client.node.rooms.delete("@bob");
  client.node.people = [{ ...BOB, name: "robert" }, LENA];
  client.node.room("@robert");
  client.receive({ type: "unread_changed" });
  client.answer();
  expect(client.roomNames()).toEqual(["lobby", "@lena", "@robert"]);
});
