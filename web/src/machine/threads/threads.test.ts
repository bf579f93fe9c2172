import { expect, test } from "vitest";
import { submitComposer } from "../commands/slashCommands";
import { changeDraft } from "../messages/composer";
import { startEdit } from "../messages/editing";
import { isSentMessage } from "../model/timeline";
import { openRoom } from "../rooms/rooms";
import { loadThread, openThread, requestThreads } from "./threads";
import { LENA, MY_UID, newMessageFrame, only, ORIGIN, OWN, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";

const deletion = (id: string) =>
  ({ type: "message_update", room: "lobby", id, ts: 9, origin: ORIGIN, seq: 9, deleted: true }) as const;

/** Returns a client in which bob's question is open as a thread, with replies from lena and the user. */
function inThread(): TestClient {
  const client = new TestClient();
  const messages = [
    wireMessage(1),
    wireMessage(2, { uid: "lena", from: "lena", reply_to: "bob.1" }),
    wireMessage(3, { ...OWN, reply_to: "lena.2" }),
  ];
  client.node.messages = messages;

  client.startAsMember();
  client.run(openThread, "bob.1");
  client.run(loadThread);
  client.answer();
  return client;
}

test("a thread has its own draft, and a reply from it answers its first message", () => {
  const client = inThread();
  client.run(changeDraft, "for the room");
  client.run(changeDraft, "for the thread", true);
  client.run(openRoom, "ops");
  client.run(openRoom, "lobby");
  client.run(openThread, "bob.1");
  client.run(loadThread);
  client.answer();
  client.run(submitComposer, "n1", true);
  expect(only("send", client.answer())).toMatchObject([{ text: "for the thread", reply_to: "bob.1" }]);
  expect(client.room("lobby").draft.text).toBe("for the room");
});

test("the open thread gets its live replies and deletions, and no other messages", () => {
  const client = inThread();
  client.receive(newMessageFrame(4));
  client.receive(newMessageFrame(5, { reply_to: "lena.2" }));
  client.receive(deletion("lena.2"));
  expect(client.state.thread?.timeline.filter(isSentMessage).map(({ text }) => text)).toEqual([
    "m1",
    "",
    "m3",
    "m5",
  ]);
});

test("a summary is asked for once, and disappears with the last reply", () => {
  const client = inThread();
  let threads = [{ id: "bob.1", replies: 1, people: [LENA], last: 2000 }];
  client.node.override("threads", ({ type }) => ({
    type,
    room: "lobby",
    threads,
    roots: { "lena.2": "bob.1" },
  }));
  const show = () => {
    client.run(requestThreads, "lobby", ["bob.1", "lena.2"]);
    return only("threads", client.answer()).length;
  };
  expect([show(), show(), client.room("lobby").threads.summaries["bob.1"]?.replies]).toEqual([1, 0, 1]);
  threads = [];
  client.receive(deletion("lena.2"));
  expect([show(), client.room("lobby").threads.summaries]).toEqual([1, {}]);
});

test("the edit of a message that is deleted becomes an ordinary draft", () => {
  const client = inThread();
  client.run(startEdit, `${MY_UID}.3`);
  client.run(changeDraft, "better words");
  client.receive(deletion(`${MY_UID}.3`));
  expect(client.lobby.draft).toMatchObject({ text: "better words", editing: null });
  expect(client.lobby.note?.text).toContain("was deleted");
});
