/** Tests of writing to a name that belongs to another person than last time. */
import { expect, test } from "vitest";
import type { WireMessage } from "../../protocol/frames";
import { openRoom } from "../rooms/rooms";
import { currentRoom } from "../model/state";
import { TestClient } from "../testClient";
import { MY_UID, newMessageFrame, wireMessage } from "../testFrames";

const WARNING = { tone: "warn", text: expect.stringContaining("is a different person than last time") };

const sentTexts = (client: TestClient) =>
  client.takeSent().flatMap((frame) => (frame.type === "send" ? [frame.text] : []));

/** Receives a list of rooms in which the conversation with the first bob has lost its name. */
function listFormerBob(client: TestClient): void {
  const former = { room: "@=bob", user: "bob", last: 5000, unread: 0 };
  client.listRooms([{ ...former, private: true }]);
}

function openConversation(client: TestClient, messages: WireMessage[]): void {
  client.run(openRoom, "@bob");
  const re = client.takeSent().find((frame) => frame.type === "history")?.re ?? 0;
  client.receive({ type: "history", re, room: "@bob", messages, more: false });
}

test.each([
  ["/msg Bob the plan", "lobby", "the plan"],
  ["the plan", "@bob", "the plan"],
  ["/urgent help", "@bob", "help"],
  ["/me waves", "@bob", "*waves*"],
])("%s stays in the composer with a warning, and the second Enter sends it", (line, room, text) => {
  const client = TestClient.inLobby();
  listFormerBob(client);
  client.run(openRoom, room);
  client.submitText(line, "n1");
  expect(sentTexts(client)).toEqual([]);
  expect(currentRoom(client.state)).toMatchObject({ name: room, note: WARNING, draft: { text: line } });
  client.submitText(line, "n2");
  expect(sentTexts(client)).toEqual([text]);
  expect(currentRoom(client.state)).toMatchObject({ note: null, draft: { text: "" } });
});

test("an open conversation warns as soon as a room lists another person under the name", () => {
  const client = TestClient.inLobby([], { users: [{ name: "bob", uid: "newbob" }] });
  openConversation(client, [wireMessage(1, { room: "@bob" })]);
  client.submitText("the plan", "n1");
  expect(sentTexts(client)).toEqual([]);
  expect(currentRoom(client.state)?.note).toEqual(WARNING);
});

test("an open conversation warns after another person has written in it under the name", () => {
  const client = TestClient.inLobby();
  openConversation(client, [wireMessage(1, { room: "@bob" })]);
  client.receive(newMessageFrame(2, { room: "@bob", uid: "newbob" }));
  client.submitText("the plan", "n1");
  expect(sentTexts(client)).toEqual([]);
});

test("/msg warns if the last partner has taken another name, and somebody else has the old one", () => {
  const client = TestClient.inLobby([], { users: [{ name: "bob", uid: "newbob" }] });
  openConversation(client, [wireMessage(1, { room: "@bob" })]);
  client.receive({ type: "renamed", uid: "bob", from: "bob", to: "robert" });
  client.submitText("/msg bob the plan", "n1");
  expect(sentTexts(client)).toEqual([]);
  expect(currentRoom(client.state)).toMatchObject({ name: "@robert", note: WARNING });
});

test("there is no warning if the user's last message has already gone to the new person", () => {
  const client = TestClient.inLobby();
  listFormerBob(client);
  openConversation(client, [wireMessage(6, { room: "@bob", uid: MY_UID, from: "mia" })]);
  client.submitText("the plan", "n1");
  expect(sentTexts(client)).toEqual(["the plan"]);
});

test("opening a conversation requests the list of rooms, which shows whether the name was reused", () => {
  const client = TestClient.inLobby();
  client.now += 60_000;

  client.run(openRoom, "@bob");
  expect(client.answer()).toContainEqual(expect.objectContaining({ type: "browse_rooms" }));
});
