import { describe, expect, test } from "vitest";
import { changeDraft, submitDraft } from "../messages/composer";
import { removeLink, startEdit } from "../messages/editing";
import { retryEntry } from "../messages/outbox";
import { UPLOAD_FRESH_MS } from "../model/outboxEntry";
import { TestClient } from "../testClient";
import {
  onFilesLost,
  onUploadedAgain,
  sendWithFiles,
  onUploadRefused,
  showProblem,
  skipUpload,
} from "./sending";
import { MY_UID, wireMessage, BOB, only, wireMessages } from "../testFrames";
import { openThread } from "../threads/threads";
import type { Room } from "../model/room";

const link = (name: string, digit = "1") =>
  `[${name}](https://chat.example/files/${MY_UID}.N1/${digit.repeat(32)}-5/${name})`;
const A = link("a.txt");
const B = link("b.txt", "2");

/** Sends a text with the file `A`, which was uploaded `ageMs` ago. */
function sendAfter(ageMs: number, text = "look"): TestClient {
  const client = TestClient.inLobby();
  client.run(sendWithFiles, client.lobby, { nonce: "N1", text, links: [A], uploadedAt: client.now - ageMs });
  return client;
}

const writes = (client: TestClient) =>
  client.takeSent().flatMap((frame) => (frame.type === "send" || frame.type === "edit" ? [frame.text] : []));

describe("a message with files", () => {
  test("has its links at the end", () => {
    expect(writes(sendAfter(UPLOAD_FRESH_MS))).toEqual([`look\n${A}`]);
    expect(writes(sendAfter(0, " "))).toEqual([A]);
  });

  test("follows a text that leaves no room for the links", () => {
    const text = "x".repeat(4000);
    const client = sendAfter(0, text);
    expect(client.texts()).toEqual([text, A]);
    expect(client.outbox().map(({ nonce }) => nonce)).toEqual(["N", "N1"]);
  });

  test("waits for a new upload after a day", () => {
    const client = sendAfter(UPLOAD_FRESH_MS + 1);
    expect(writes(client)).toEqual([]);
    client.run(onUploadedAgain, "N1", [B]);
    expect(writes(client)).toEqual([`look\n${B}`]);
  });

  test("is sent without a new upload while the node has its files", () => {
    const client = sendAfter(2 * UPLOAD_FRESH_MS);
    client.run(onFilesLost, "N1");
    expect(writes(client)).toEqual([`look\n${A}`]);
  });

  test("fails in words if neither the browser nor the node has its files", () => {
    const client = sendAfter(7 * UPLOAD_FRESH_MS);
    client.run(onFilesLost, "N1");
    expect(writes(client)).toEqual([]);
    expect(client.messages()[0]?.problem).toContain("no longer has a.txt");
    client.run(retryEntry, "N1");
    expect(writes(client)).toEqual(["look"]);
  });
});

test("an edit keeps the links that the user has not removed", () => {
  const id = `${MY_UID}.N1`;
  const client = TestClient.inLobby([wireMessage(1, { id, uid: MY_UID, text: `old\n${A}\n${B}` })]);
  client.run(startEdit, id);
  expect(client.lobby.draft.text).toBe("old");
  client.run(changeDraft, "");
  client.run(removeLink, A);
  client.run(submitDraft, "E1");
  expect(writes(client)).toEqual([B]);
});

test("new links are shown and saved, and a refused upload fails the message", () => {
  const client = sendAfter(2 * UPLOAD_FRESH_MS);
  client.now += UPLOAD_FRESH_MS;
  client.run(onUploadRefused, "N1", "too large");
  expect(client.run(onUploadedAgain, "N1", [B])).toMatchObject([{ entry: { body: { text: `look\n${B}` } } }]);
  expect(client.messages()).toMatchObject([{ text: `look\n${B}`, problem: "too large" }]);
  client.state.me = BOB;
  client.run(retryEntry, "N1");
  expect([writes(client), client.outbox()[0]?.uid]).toEqual([[], "bob"]);
});

test("the end of an upload does nothing after the user has discarded the message", () => {
  const { run } = TestClient.inLobby();
  expect(
    [
      run(onUploadedAgain, "N1", [B]),
      run(skipUpload, "N1"),
      run(onFilesLost, "N1"),
      run(onUploadRefused, "N1", ""),
    ].flat(),
  ).toEqual([]);
});

test("files go to their thread even if another one is open by then", () => {
  const client = TestClient.inLobby(wireMessages(1, 2));
  client.run(openThread, "bob.1");
  const thread = client.state.thread as Room;
  client.run(showProblem, thread, "open");
  client.run(openThread, "bob.2");
  client.run(showProblem, thread, "closed");
  client.run(sendWithFiles, thread, {
    nonce: "N1",
    text: "x".repeat(4000),
    links: [A],
    uploadedAt: client.now,
  });
  expect([thread.note?.text, client.toasts()]).toEqual(["open", ["closed"]]);
  expect(only("send", client.answer()).map(({ reply_to }) => reply_to)).toEqual(["bob.1", "bob.1"]);
});
