import { expect, test } from "vitest";
import { submitComposer } from "../commands/slashCommands";
import { forwardWords } from "../files/forwarding";
import type { Handler } from "../model/actionTypes";
import type { Message } from "../model/room";
import { jumpToMessage } from "../rooms/jump";
import { leaveRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { MY_UID, only, OWN, updateFrame, wireMessage } from "../testFrames";
import {
  cancelReplyOrEdit,
  changeDraft,
  closeNote,
  deleteMessage,
  sendTexts,
  startReply,
  submitDraft,
  toggleReaction,
} from "./composer";
import { editLastMessage, startEdit } from "./editing";
import { correctMention } from "./correctMention";
import { acknowledgeUrgent, discardEntry, retryEntry, unsentMessages } from "./outbox";
import { continueInPrivate } from "../panels/continuation";
import { infoNote } from "../commands/commandParts";
import { PIN } from "../model/reactionSigns";
import { toggleIgnore } from "../rooms/muting";

const MINE = `${MY_UID}.1`;
const start = () =>
  TestClient.member([
    wireMessage(1, { ...OWN, text: "@lean or @lean?" }),
    wireMessage(2),
    wireMessage(3, { ...OWN, deleted: true }),
  ]);

test.each<[string, Handler<[]>, boolean]>([
  ["a reply", (context) => startReply(context, "bob.2"), true],
  ["an edit", editLastMessage, true],
  ["cancelling", cancelReplyOrEdit, false],
  ["closing a note", closeNote, false],
])("%s focuses the composer", (_, handler, evenOnPhones) => {
  expect(start().run(handler)).toEqual([{ type: "focus_composer", evenOnPhones, inThread: false }]);
});

test.each<[string, Handler<[]>]>([
  ["typing in a closed thread", (context) => changeDraft(context, "hi", true)],
  ["submitting in a closed thread", (context) => submitComposer(context, "n1", true)],
  ["sending in a closed thread", (context) => submitDraft(context, "n1", true)],
  ["cancelling in a closed thread", (context) => cancelReplyOrEdit(context, true)],
  ["closing a note in a closed thread", (context) => closeNote(context, true)],
  ["editing in a closed thread", (context) => editLastMessage(context, true)],
  ["replying to an unknown message", (context) => startReply(context, "bob.9")],
  ["editing bob's message", (context) => startEdit(context, "bob.2")],
  ["editing an unknown message", (context) => startEdit(context, "bob.9")],
  ["editing a deleted message", (context) => startEdit(context, `${MY_UID}.3`)],
  ["deleting a deleted message", (context) => deleteMessage(context, `${MY_UID}.3`, "n1")],
  ["deleting an unknown message", (context) => deleteMessage(context, "bob.9", "n1")],
  ["reacting to a deleted message", (context) => toggleReaction(context, `${MY_UID}.3`, "👍", "n1")],
  ["reacting to an unknown message", (context) => toggleReaction(context, "bob.9", "👍", "n1")],
  ["retrying what is sent", (context) => retryEntry(context, "n1")],
  ["discarding what is sent", (context) => discardEntry(context, "n1")],
])("%s does nothing", (_, handler) => {
  expect(start().run(handler)).toEqual([]);
});

test("an edit is no draft, and one without a change sends nothing", () => {
  const client = start();
  client.run(changeDraft, "half");
  client.answer();
  client.run(startEdit, MINE);
  client.submitText("@lean or @lean?", "n1");
  expect([client.takeSent(), client.state.drafts.get("lobby")]).toEqual([[], "half"]);
});

test("cancelling a reply keeps the text, and deleting a message ends only its own edit", () => {
  const client = start();
  client.run(changeDraft, "half");
  client.run(startReply, "bob.2");
  client.run(cancelReplyOrEdit);
  client.run(deleteMessage, "bob.2", "n1");
  expect(client.lobby.draft).toMatchObject({ text: "half", replyTo: null });
  client.run(startEdit, MINE);
  client.run(deleteMessage, MINE, "n2");
  expect(client.lobby.draft).toMatchObject({ text: "half", editing: null });
});

test("of the parts of a long reply, only the first is a reply", () => {
  const client = start();
  client.run(startReply, "bob.2");
  client.run(sendTexts, client.lobby, ["one", "two"], ["n1", "n2"]);
  expect(only("send", client.answer()).map(({ reply_to }) => reply_to)).toEqual(["bob.2", undefined]);
});

test.each(["hi", "/me waves", "/urgent @bob help", "/reply yes"])(
  "%s leads to the end of the room",
  (line) => {
    const client = start();
    client.run(jumpToMessage, "lobby", "bob.2");
    client.submitText(line, "n1");
    expect(client.lobby).toMatchObject({
      reading: { following: true, mode: "reading", jumpTarget: null, jumpedTo: null },
    });
  },
);

test("typing is announced again after a message, an emptied draft or a new connection", () => {
  const client = start();
  client.submitText("one", "n1");
  for (const text of ["t", "", "", "t"]) client.run(changeDraft, text);
  expect(only("typing", client.answer()).map(({ on }) => on)).toEqual([true, true, false, true]);
  client.loseConnection();
  client.run(changeDraft, "tw");
  client.connect();
  client.run(changeDraft, "two");
  expect(client.takeSent()).toMatchObject([{ type: "typing", on: true }]);
});

test("a misspelt mention is noted, and can be corrected", () => {
  const client = start();
  const words = [{ word: "lean", likely: "lena", text: "" }];
  for (const id of [MINE, "other", MINE]) client.receive({ type: "uncalled", room: "lobby", id, words });
  expect(client.state.attention.uncalled).toEqual([
    { id: "other", words },
    { id: MINE, words },
  ]);
  client.run(correctMention, client.messages()[0] as Message, "lean", "lena", "n1");
  client.answer();
  expect(client.texts()[0]).toBe("@lena or @lena?");
});

test("a full-width sign before a known name becomes a mention, except in code", () => {
  const client = start();
  client.submitText("＠bob ＠here ＠home `＠bob`", "n1");
  expect(client.texts().at(-1)).toBe("@bob @here ＠home `＠bob`");
});

test("a full-width sign within a word stays, also beside a mention of the room", () => {
  const client = start();
  client.submitText("＠room 会議＠東京 `＠room`", "n1");
  expect(only("send", client.answer())).toMatchObject([{ text: "@room 会議＠東京 `＠room`" }]);
});

test("a forwarded message is quoted below the draft, unless the user is editing", () => {
  const client = start();
  const results: boolean[] = [];
  const forward = (place: string) =>
    client.run((context) => results.push(forwardWords(context, client.messages()[1] as Message, place)));
  client.state.drafts.set("ops", "look");
  client.run(startEdit, MINE);
  for (const place of ["ops", "&unknown", "lobby"]) forward(place);
  expect([results, client.lobby.note?.tone]).toEqual([[true, false, false], "warn"]);
  expect(client.room("ops").draft.text).toMatchInlineSnapshot(`
    "look
    Forwarded from bob:
    > m2"
  `);
});

test.each([
  ["/resend", "hi"],
  ["/discard", ""],
])("%s empties the outbox of a failed message", (line, last) => {
  const client = start();
  client.node.refuse("send", "forbidden");
  client.submitText("hi", "n1");
  client.answer();
  client.node.restore();
  client.submitText(line, "n2");
  expect(client.effects.filter(({ type }) => type.endsWith("outbox_entry"))).toHaveLength(1);
  expect([client.lobby.note, client.toasts()]).toEqual([null, []]);
  client.answer();
  expect([client.outbox(), client.texts().at(-1)]).toEqual([[], last]);
});

test("the refused edit of a message that is gone becomes a draft, whose warning a stored write ends", () => {
  const client = start();
  client.node.messages = [wireMessage(2)];
  client.submitText("/edit better", "n1");
  client.answer();
  expect([client.lobby.draft, client.state.drafts.get("lobby")]).toMatchObject([
    { text: "better", editing: null },
    "better",
  ]);
  client.run(toggleReaction, "bob.2", "👍", "n2");
  client.answer();
  expect(client.lobby.note).toBeNull();
});

test("a message for a room that the user has left fails, and holds up no acknowledgement", () => {
  const client = start();
  for (const nonce of ["n1", "n2"]) client.submitText(nonce, nonce);
  client.run(leaveRoom, "lobby");
  client.run(acknowledgeUrgent, { room: "lobby", id: "bob.2" }, "n3");
  const sent = client.answer(client.takeSent(), ["acknowledge"]);
  expect([only("send", sent).length, only("acknowledge", sent).length, client.toasts()]).toEqual([1, 1, []]);
  expect(client.outbox()[0]?.problem).toMatchInlineSnapshot(`"You have left this room."`);
});

test("an unsent message can be neither edited nor reacted to, and shows only in its room", () => {
  const client = start();
  client.submitText("hi", "n1");
  expect([client.run(startEdit, "n1"), client.run(toggleReaction, "n1", "👍", "n2")]).toEqual([[], []]);
  client.run(editLastMessage);
  client.run(deleteMessage, "bob.2", "n3");
  expect([
    client.lobby.draft.editing,
    unsentMessages(client.state, "lobby"),
    unsentMessages(client.state, "ops"),
  ]).toMatchObject([MINE, [{ text: "hi", ts: client.now * 1000, deleted: false, late: false }], []]);
});

test("a waiting reaction affects only the same emoji of the same message", () => {
  const client = start();
  for (const [id, emoji] of [
    ["bob.2", "👍"],
    ["bob.2", PIN],
    [MINE, "👍"],
  ] as const)
    client.run(toggleReaction, id, emoji, id + emoji);
  expect(only("react", client.answer()).map(({ on }) => on)).toEqual([true, true, true]);
  client.submitText("/unpin", "n1");
  expect(client.answer()).toMatchObject([{ type: "react", emoji: PIN, on: false }]);
});

test("a message ends the note and the New line", () => {
  const client = start();
  client.run(changeDraft, "hi");
  client.lobby.note = infoNote("note");
  client.lobby.reading.firstUnread = "bob.2";
  client.run(submitDraft, "n1");
  expect(client.lobby).toMatchObject({ note: null, reading: { firstUnread: null } });
  client.submitText("/who", "n2");
  client.answer();
  expect(client.lobby.note?.tone).toBe("info");
  client.run(closeNote);
  expect(client.lobby.note).toBeNull();
});

test("a refused edit does not replace the edit of another message", () => {
  const client = start();
  client.post(4, OWN);
  client.node.refuse("edit", "no_such_message");
  client.submitText("/edit better", "n1");
  client.run(startEdit, MINE);
  client.answer();
  expect(client.lobby.draft.editing).toBe(MINE);
});

test("commands pass over folded replies, ignored people and messages that have not failed", () => {
  const client = start();
  client.run(toggleIgnore, "lena");
  client.post(4, { reply_to: "bob.2" });
  client.post(5, { from: "lena", uid: "lena" });
  for (const line of ["/link", "hi", "/discard"]) client.submitText(line, "n1");
  expect(client.effects).toContainEqual({ type: "copy_link", id: "bob.2" });
  expect(client.outbox()).toHaveLength(1);
  expect(continueInPrivate(client.state, client.lobby)).toMatchObject({
    draft: expect.stringContaining("m4"),
  });
});

test("the refusal of a message that the user has discarded does nothing", () => {
  const client = start();
  client.node.refuse("send", "forbidden");
  client.submitText("hi", "n1");
  client.run(discardEntry, "n1");
  client.answer();
  expect([client.outbox(), client.toasts()]).toEqual([[], []]);
});

test("an edit asks before it overwrites each edit from another device", () => {
  const client = start();
  client.run(startEdit, MINE);
  client.run(changeDraft, "from here");
  for (const seq of [4, 5]) {
    client.receive(updateFrame(seq, MINE, { text: `from elsewhere ${seq}`, edited: seq * 9000 }));
    client.run(submitComposer, "n1");
    expect([client.outbox(), client.lobby.note?.text]).toEqual([
      [],
      expect.stringContaining("edited elsewhere"),
    ]);
  }
  client.run(submitComposer, "n1");
  expect(client.outbox()).toMatchObject([{ body: { kind: "edit", text: "from here" } }]);
});

/** Edits the user's message without a connection, once with each text, and returns the edits that reach the node. */
function editOffline(client: TestClient, texts: string[], textAtNode: string) {
  const message = wireMessage(1, { ...OWN, text: textAtNode });
  client.node.override("linked_message", () => ({ type: "linked_message", message }));
  client.loseConnection();
  for (const text of texts) {
    client.run(startEdit, MINE);
    client.submitText(text, text);
  }
  client.advance(500);
  return only("edit", [...client.connect(), ...client.settle()]);
}

test("an edit that has waited is sent if the message is as it was", () => {
  expect(editOffline(start(), ["first"], "@lean or @lean?")).toMatchObject([{ text: "first" }]);
});

test("of the edits that have waited, the last returns to the composer if another device has edited the message", () => {
  const client = start();
  expect(editOffline(client, ["first", "second"], "from elsewhere")).toEqual([]);
  expect([client.outbox(), client.lobby.draft]).toMatchObject([[], { editing: MINE, text: "second" }]);
});
