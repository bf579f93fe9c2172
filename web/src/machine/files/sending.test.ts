import { describe, expect, test } from "vitest";
import { changeDraft, submitDraft } from "../messages/composer";
import { removeLink, startEdit } from "../messages/editing";
import { retryEntry } from "../messages/outbox";
import { UPLOAD_FRESH_MS } from "../model/outboxEntry";
import { TestClient } from "../testClient";
import { onFilesLost, onUploadedAgain, sendWithFiles } from "./sending";
import { MY_UID, wireMessage } from "../testFrames";

const link = (name: string, digit = "1") =>
  `[${name}](https://chat.example/files/${MY_UID}.N1/${digit.repeat(32)}-5/${name})`;
const [A, B] = [link("a.txt"), link("b.txt", "2")];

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
