import { expect, test } from "vitest";
import { cancelReplyOrEdit, changeDraft } from "./composer";
import { editLastMessage } from "./editing";
import { showsDraftMark } from "./drafts";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { MY_UID, wireMessage } from "../testFrames";

test("a room with an unsent text is marked while another room is open", () => {
  const client = TestClient.inLobby([wireMessage(1, { uid: MY_UID, from: "mia" })]);
  const isMarked = () => showsDraftMark(client.state, client.lobby);
  client.run(changeDraft, "half a thought");
  expect(isMarked()).toBe(false);
  client.run(editLastMessage);
  client.run(openRoom, "ops");
  expect(isMarked()).toBe(true);
  client.run(openRoom, "lobby");
  client.run(cancelReplyOrEdit);
  client.run(changeDraft, " ");
  client.run(openRoom, "ops");
  expect(isMarked()).toBe(false);
});
