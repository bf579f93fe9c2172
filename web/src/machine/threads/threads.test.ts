import { expect, test } from "vitest";
import { submitComposer } from "../commands/slashCommands";
import { changeDraft, setBroadcast } from "../messages/composer";
import { startEdit, editLastMessage } from "../messages/editing";
import { isSentMessage } from "../model/timeline";
import { openRoom } from "../rooms/rooms";
import { loadThread, openThread, requestThreads, showInThread } from "./threads";
import { LENA, MY_UID, newMessageFrame, only, ORIGIN, OWN, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";
import { jumpToMessage } from "../rooms/jump";
import { markAsUnread } from "../rooms/catchingUp";
import { onScrolled } from "../attention/unread";
import { requestThreadState } from "./following";
import { readThread } from "./threadReading";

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

test("a thread's draft keeps 'Also send to' while the thread is closed", () => {
  const client = inThread();
  client.run(changeDraft, "done", true);
  client.run(setBroadcast, true);
  client.run(openRoom, "ops");
  client.run(openRoom, "lobby");
  client.run(openThread, "bob.1");
  client.run(submitComposer, "n1", true);
  expect(client.state.outbox).toMatchObject([{ body: { text: "done", isBroadcast: true } }]);
});

test.each(["done", "/me is done", "/reply done"])("%j can also be sent to the room", (typed) => {
  const client = inThread();
  client.run(changeDraft, typed, true);
  client.run(setBroadcast, true);
  client.run(submitComposer, "n1", true);
  expect(client.state.outbox).toMatchObject([{ body: { isBroadcast: true } }]);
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

test("without a connection a thread shows the room's replies, which the node's answer replaces", () => {
  const client = TestClient.member([wireMessage(1), wireMessage(2, { reply_to: "bob.1" }), wireMessage(3)]);
  const shown = () => [client.state.thread?.timeline.length, client.state.thread?.isCopy];
  client.loseConnection();
  client.run(jumpToMessage, "lobby", "bob.2");
  expect(client.run(showInThread, "bob.2")).toEqual([{ type: "focus_composer", inThread: true }]);
  client.run(loadThread);
  client.run(openThread, "bob.1");
  expect([shown(), client.state.thread, client.lobby.reading.jumpedTo]).toMatchObject([
    [2, true],
    { phase: "open", reading: { jumpedTo: "bob.2" } },
    null,
  ]);
  client.node.messages = [wireMessage(1)];
  client.connect();
  expect(client.run(readThread, "bob.2")).toEqual([]);
  client.run(loadThread);
  client.answer();
  expect(shown()).toEqual([1, false]);
});

test("a thread is loaded in pages from its true start, and shows a failure until then", () => {
  const client = TestClient.member();
  client.run(openThread, "bob.2");
  client.run(loadThread);
  client.answer();
  expect(client.state.thread).toMatchObject({ phase: "open", note: { tone: "warn" } });
  client.node.override("thread", ({ type, room, after }) => ({
    type,
    room,
    id: "bob.1",
    messages: [wireMessage(after ? 2 : 1)],
    more: !after,
  }));
  client.run(loadThread);
  expect(client.answer()).toHaveLength(2);
  expect(client.state.thread).toMatchObject({ threadId: "bob.1", note: null, timeline: { length: 2 } });
  client.run(loadThread);
  client.run(openThread, "bob.9");
  client.answer();
  expect(client.state.thread?.timeline.length).toBe(0);
});

test("summaries are asked for again after a late reply, a new log or a failure, but not for a new message", () => {
  const client = inThread();
  const asked = (...ids: string[]) => (
    client.run(requestThreads, "lobby", ids),
    only("threads", client.answer()).flatMap(({ ids }) => ids)
  );
  client.post(4);
  expect([asked("lena.2", "bob.4"), client.lobby.threads.roots]).toEqual([["lena.2"], { "lena.2": "bob.1" }]);
  client.post(5, { reply_to: "bob.4" });
  client.post(7, { reply_to: "bob.5" });
  expect([asked(), client.lobby.threads.summaries["bob.4"]]).toMatchObject([
    [],
    { replies: 2, people: [{ name: "bob" }], last: 7000 },
  ]);
  client.post(6, { reply_to: "bob.4" });
  expect([asked(), asked()]).toEqual([["bob.6"], []]);
  client.node.origin = "n1-restored";
  client.loseConnection();
  expect(asked("bob.1")).toEqual([]);
  client.connect();
  client.node.refuse("threads", "rate_limited");
  expect([asked("bob.4"), asked("bob.4")]).toEqual([["bob.4"], ["bob.4"]]);
});

test("a thread does not count as seen if the node never learns that it was read", () => {
  const client = inThread();
  client.run(readThread, "lena.2");
  client.loseConnection();
  expect(client.lobby.threads.seen).toEqual({});
});

test("an open thread is asked about and read, unless its room is marked as unread", () => {
  const client = inThread();
  client.run(requestThreadState);
  client.run(readThread, "lena.2");
  expect(client.takeSent()).toMatchObject([
    { type: "thread_state", id: "bob.1" },
    { type: "read_thread", id: "lena.2" },
  ]);
  expect(client.lobby.threads.seen).toEqual({ "bob.1": 2000 });
  client.run(markAsUnread, "bob.1");
  expect(client.run(readThread, "lena.2")).toEqual([]);
  client.loseConnection();
  expect(client.run(requestThreadState)).toEqual([]);
});

test.each(["hi", "/me waves", "/urgent @bob help", "/reply yes"])(
  "%s in a thread leaves the reader's place in the room",
  (line) => {
    const client = inThread();
    client.run(onScrolled, "lobby", false);
    client.run(changeDraft, line, true);
    client.run(submitComposer, "n1", true);
    expect([only("send", client.takeSent()), client.lobby.reading.following]).toMatchObject([
      [{ reply_to: expect.any(String) }],
      false,
    ]);
  },
);

test("a reply that arrives again keeps its reactions", () => {
  const client = inThread();
  const reactions = { "👍": ["bob"] };
  client.post(4, { reply_to: "bob.1", reactions });
  client.receive(newMessageFrame(4, { reply_to: "bob.1" }));
  expect(client.state.thread?.timeline.at(-1)).toMatchObject({ reactions });
});

test("Up edits a folded reply only in its thread", () => {
  const client = TestClient.member([wireMessage(1, { ...OWN, id: `${MY_UID}.1` })]);
  client.post(2, { ...OWN, id: `${MY_UID}.2`, reply_to: `${MY_UID}.1` });
  client.run(openThread, `${MY_UID}.1`);
  client.run(loadThread);
  client.answer();
  for (const inThread of [false, true]) client.run(editLastMessage, inThread);
  expect([client.lobby.draft.editing, client.state.thread?.draft.editing]).toEqual([
    `${MY_UID}.1`,
    `${MY_UID}.2`,
  ]);
});
