import { expect, test } from "vitest";
import { submitComposer } from "../commands/slashCommands";
import { changeDraft } from "../messages/composer";
import { startEdit } from "../messages/editing";
import { isSentMessage } from "../model/timeline";
import { openRoom } from "../rooms/rooms";
import { MY_UID, newMessageFrame, ORIGIN, wireMessage } from "../testClient";
import { LENA, only, TestNode } from "../testNode";
import { loadThread, openThread, requestThreads } from "./threads";

const OWN = { uid: MY_UID, from: "mia" };
const deletion = (id: string) =>
  ({ type: "message_update", room: "lobby", id, ts: 9, origin: ORIGIN, seq: 9, deleted: true }) as const;

/** Returns a node at whose page bob's question is open as a thread, with replies from lena and the user. */
function inThread(): TestNode {
  const node = new TestNode();
  const messages = [
    wireMessage(1),
    wireMessage(2, { uid: "lena", from: "lena", reply_to: "bob.1" }),
    wireMessage(3, { ...OWN, reply_to: "lena.2" }),
  ];
  node.messages = messages;
  node.respond = ({ type }) =>
    type === "thread" ? { type, room: "lobby", id: "bob.1", messages, more: false } : undefined;
  node.start();
  node.client.run(openThread, "bob.1");
  node.client.run(loadThread);
  node.answer();
  return node;
}

test("a thread has its own draft, and a reply from it answers its first message", () => {
  const node = inThread();
  node.client.run(changeDraft, "for the room");
  node.client.run(changeDraft, "for the thread", true);
  node.client.run(openRoom, "ops");
  node.client.run(openRoom, "lobby");
  node.client.run(openThread, "bob.1");
  node.client.run(loadThread);
  node.answer();
  node.client.run(submitComposer, "n1", true);
  expect(only("send", node.answer())).toMatchObject([{ text: "for the thread", reply_to: "bob.1" }]);
  expect(node.room("lobby").draft.text).toBe("for the room");
});

test("the open thread gets its live replies and deletions, and no other messages", () => {
  const { client } = inThread();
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
  const node = inThread();
  let threads = [{ id: "bob.1", replies: 1, people: [LENA], last: 2000 }];
  node.respond = ({ type }) =>
    type === "threads" ? { type, room: "lobby", threads, roots: { "lena.2": "bob.1" } } : undefined;
  const show = () => {
    node.client.run(requestThreads, "lobby", ["bob.1", "lena.2"]);
    return only("threads", node.answer()).length;
  };
  expect([show(), show(), node.room("lobby").threads.summaries["bob.1"]?.replies]).toEqual([1, 0, 1]);
  threads = [];
  node.client.receive(deletion("lena.2"));
  expect([show(), node.room("lobby").threads.summaries]).toEqual([1, {}]);
});

test("the edit of a message that is deleted becomes an ordinary draft", () => {
  const { client } = inThread();
  client.run(startEdit, `${MY_UID}.3`);
  client.run(changeDraft, "better words");
  client.receive(deletion(`${MY_UID}.3`));
  expect(client.lobby.draft).toMatchObject({ text: "better words", editing: null });
  expect(client.lobby.note?.text).toContain("was deleted");
});
