import { expect, test } from "vitest";
import { cancelReplyOrEdit, changeDraft, setBroadcast, submitDraft } from "./composer";
import { editLastMessage } from "./editing";
import { savedDraft, showsDraftMark } from "../model/drafts";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { openThread } from "../threads/threads";
import { MY_UID, only, OWN, wireMessage } from "../testFrames";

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

test("a room is marked while one of its threads has a draft out of sight", () => {
  const client = TestClient.inLobby([wireMessage(1), wireMessage(2)]);
  const isMarked = () => showsDraftMark(client.state, client.lobby);
  client.run(openThread, "bob.1");
  client.run(changeDraft, "half a reply", true);
  client.run(setBroadcast, true);
  expect(isMarked()).toBe(false);
  client.run(openThread, "bob.2");
  expect(isMarked()).toBe(true);
  client.run(openThread, "bob.1");
  client.run(changeDraft, "", true);
  client.run(openRoom, "ops");
  expect(isMarked()).toBe(false);
});

test.each([true, false])("a thread's draft is saved with 'Also send to' set to %s", (on) => {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.run(openThread, "bob.1");
  client.run(setBroadcast, true);
  client.run(changeDraft, "done", true);
  client.run(setBroadcast, on);
  const saved = savedDraft(client.state, client.state.thread ?? client.lobby);
  expect([saved.text, saved.isBroadcast === true]).toEqual(["done", on]);
});

const OWN_MESSAGE = wireMessage(1, OWN);

/** Returns a client whose user has put a draft aside to edit a message. */
function editing(): TestClient {
  const client = TestClient.member([OWN_MESSAGE]);
  client.run(changeDraft, "half a thought");
  client.run(editLastMessage);
  client.run(changeDraft, "corrected");
  return client;
}

function reloaded({ state }: TestClient, messages = [OWN_MESSAGE]): TestClient {
  return TestClient.member(messages, { drafts: new Map(state.drafts) });
}

/** Runs `change` in one tab, and tells the other tab what that has saved. */
function inOtherTab(other: TestClient, change: () => ReturnType<TestClient["run"]>): void {
  for (const effect of change())
    if (effect.type === "save_draft")
      other.dispatch({
        type: "tab_changed",
        change: { kind: "draft", room: effect.room, text: effect.text },
      });
}

test("a reload keeps an edit, and the draft behind it", () => {
  const client = reloaded(editing());
  expect(client.lobby.draft).toMatchObject({ editing: OWN_MESSAGE.id, text: "corrected" });
  client.run(cancelReplyOrEdit);
  expect(reloaded(client).lobby.draft).toMatchObject({ editing: null, text: "half a thought" });
});

test("an edit is sent after a reload that has not loaded its message", () => {
  const client = reloaded(editing(), []);
  client.run(submitDraft, "n1");
  expect(only("edit", client.takeSent())).toMatchObject([{ id: OWN_MESSAGE.id, text: "corrected" }]);
});

test("a second tab that has restored an edit follows it to its end", () => {
  const first = editing();
  const second = reloaded(first);
  inOtherTab(second, () => first.run(changeDraft, "corrected twice"));
  expect(second.lobby.draft.text).toBe("corrected twice");
  inOtherTab(second, () => first.run(submitDraft, "n1"));
  expect(second.lobby.draft).toMatchObject({ editing: null, text: "half a thought" });
});

test("another tab does not end an edit that the user has typed here", () => {
  const first = editing();
  const second = TestClient.member([OWN_MESSAGE]);
  inOtherTab(first, () => second.run(editLastMessage));
  inOtherTab(first, () => second.run(cancelReplyOrEdit));
  expect(first.lobby.draft).toMatchObject({ editing: OWN_MESSAGE.id, text: "corrected" });
});

test("a lost room keeps the text of its edit among the unsent texts, and no draft", () => {
  const client = editing();
  client.receive({ type: "expelled", room: "lobby" });
  expect(client.state.lists.unsent).toEqual(["lobby half a thought", "lobby corrected"]);
  expect([...client.state.drafts.values()].join("")).toBe("");
});
