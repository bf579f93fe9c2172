import { describe, expect, test } from "vitest";
import { changeDraft, closeNote, startReply } from "../messages/composer";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { startEdit } from "../messages/editing";
import { jumpToMessage } from "../rooms/jump";
import { MY_UID, wireMessages, OWN, wireMessage } from "../testFrames";

/** Returns the texts that were sent, each with its room. */
function sentTexts(client: TestClient): [string, string][] {
  const frames = client.takeSent().filter((frame) => frame.type === "send");
  return frames.map((frame) => [frame.room, frame.text]);
}

describe("a line with a slash", () => {
  test("the client does not send an unknown command, and keeps it in the composer", () => {
    for (const line of ["/fly", "/", "/ x", "/etc/hosts is wrong", "/MSGalice secret"]) {
      const client = TestClient.inLobby();
      client.submitText(line, "n1");
      expect(client.takeSent()).toEqual([]);
      expect(client.texts()).toEqual([]);
      expect(client.lobby.draft.text).toBe(line);
      expect(client.lobby.note).toMatchObject({ tone: "warn" });
      client.run(changeDraft, `${line}!`);
      expect(client.lobby.note).toBeNull();
    }
  });

  test("/password undo restores the old password", () => {
    const client = TestClient.member();
    client.submitText("/password undo", "n1");
    expect(client.takeSent()).toContainEqual(expect.objectContaining({ type: "password", undo: true }));
  });

  test("/password rejects a password, and the browser keeps nothing of it", () => {
    const client = TestClient.inLobby();
    client.submitText("/password tea at four", "n1");
    expect([client.state.overlay.kind, client.lobby.note?.tone]).toEqual(["none", "warn"]);
    expect(client.lobby.draft.text).toBe("/password");
    expect(JSON.stringify([client.effects, [...client.state.drafts]])).not.toContain("tea");
  });

  test("/nick asks for the new name, and a refusal is shown", () => {
    const client = TestClient.inLobby();
    client.submitText("/nick maria", "n1");
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "nick", name: "maria" });
    client.receive({ type: "error", re: request?.re ?? 0, code: "name_taken", message: "maria is taken" });
    expect(client.lobby).toMatchObject({ draft: { text: "/nick maria" }, note: { text: "maria is taken" } });
    client.submitText("/nick", "n2");
    expect(client.state.overlay.kind).toBe("name");
  });

  test("typing a command sends no typing notification", () => {
    const client = TestClient.inLobby();
    client.run(changeDraft, "/msg alice se");
    expect(client.takeSent()).toEqual([]);
  });

  test("the client sends a line with two slashes as a text with one slash", () => {
    const client = TestClient.inLobby();
    client.submitText("//etc is full", "n1");
    expect(sentTexts(client)).toEqual([["lobby", "/etc is full"]]);
    expect(client.lobby.draft.text).toBe("");
  });

  test("the client does not send a command as a reply", () => {
    const client = TestClient.inLobby();
    client.lobby.draft.replyTo = "bob.1";
    client.submitText("/msg", "n1");
    expect(client.takeSent()).toEqual([]);
  });
});

describe("commands", () => {
  test("/msg opens a direct conversation and sends the text there", () => {
    const client = TestClient.inLobby();
    client.submitText("/msg lena the\nsecret", "n1");
    expect(sentTexts(client)).toEqual([["@lena", "the\nsecret"]]);
    expect(client.state.current).toBe("@lena");
    expect(client.lobby.draft.text).toBe("");
    client.run(openRoom, "lobby");
    client.submitText("/msg @Lena", "n2");
    expect(client.state.current).toBe("@lena");
    expect(sentTexts(client)).toEqual([]);
  });

  test("/me sends the text in italics", () => {
    for (const [typed, text] of [
      ["waves", "*waves*"],
      ["types 2 * 2", "_types 2 * 2_"],
    ]) {
      const client = TestClient.inLobby();
      client.submitText(`/me ${typed}`, "n1");
      expect(sentTexts(client)).toEqual([["lobby", text]]);
    }
  });

  test("/msg without a name shows a warning", () => {
    const client = TestClient.inLobby();
    client.submitText("/msg", "n1");
    expect(client.lobby.note?.text).toMatchInlineSnapshot(
      `"To whom? /msg NAME [TEXT], or /msg NAME,NAME [TEXT]"`,
    );
    expect(sentTexts(client)).toEqual([]);
  });

  test("/join enters a room, and /leave leaves it", () => {
    const client = TestClient.inLobby();
    client.listRooms([{ room: "ops" }]);
    client.submitText("/join #Ops", "n1");
    expect(client.state.current).toBe("ops");
    expect(client.takeSent()).toContainEqual(expect.objectContaining({ type: "join", room: "ops" }));
    client.submitText("/leave", "n2");
    expect(client.state.current).toBe("lobby");
    expect(client.takeSent()).toContainEqual(expect.objectContaining({ type: "leave", room: "ops" }));
    client.submitText("/leave nowhere", "n3");
    expect(client.lobby.note).toEqual({ text: "You are not in nowhere.", tone: "warn" });
  });

  test("/who and /topic show a note, /help a dialog, and they send nothing", () => {
    const client = TestClient.inLobby();
    client.listRooms([{ room: "lobby", topic: "deploys", total: 3 }]);
    client.submitText("/who", "n1");
    expect(client.lobby.note?.text).toMatchInlineSnapshot(`"In lobby: mia, 2 more"`);
    client.submitText("/topic", "n2");
    expect(client.lobby.note?.text).toMatchInlineSnapshot(`"Topic: deploys"`);
    client.submitText("/help", "n3");
    expect(client.state.overlay.kind).toBe("commands");
    expect(client.lobby.draft.text).toBe("");
    expect(client.takeSent()).toEqual([]);
    client.run(closeNote);
    expect(client.lobby.note).toBeNull();
  });

  test("/hook needs a name and a room, and opens the dialog that makes the address", () => {
    const client = TestClient.inLobby();
    client.submitText("/hook", "n1");
    expect(client.lobby.note?.text).toContain("Give the webhook a name");
    client.submitText("/msg bob", "n2");
    client.submitText("/hook grafana", "n3");
    expect(client.state.overlay.kind).toBe("none");
    client.run(openRoom, "lobby");
    client.submitText("/hook grafana", "n4");
    expect(client.state.overlay).toMatchObject({
      change: { kind: "webhook", name: "grafana", rooms: ["lobby"] },
    });
  });

  test("/topic with a text sets the room's topic", () => {
    const client = TestClient.inLobby();
    client.submitText("/topic deploys on Fridays", "n1");
    expect(client.takeSent()).toContainEqual(
      expect.objectContaining({ type: "topic", room: "lobby", topic: "deploys on Fridays" }),
    );
  });
});

test("a command after whitespace is not posted, but an indented path or comment is", () => {
  const sent = (line: string) => {
    const client = TestClient.inLobby();
    client.submitText(line, "n1");
    return sentTexts(client);
  };
  expect(sent(" /msg bob hi")).toEqual([["@bob", "hi"]]);
  for (const line of [" /mgs bo hi", "\n\t/2fa"]) expect(sent(line)).toEqual([]);
  for (const line of [" /etc/hosts", "  // comment", " / 2"]) expect(sent(line)).toEqual([["lobby", line]]);
});

test.each([" /password tea", "/passwd tea", "/notify ntfy tea"])("%j is not saved as a draft", (line) => {
  const client = TestClient.inLobby();
  client.run(changeDraft, line);
  expect(JSON.stringify([client.effects, [...client.state.drafts]])).not.toContain("tea");
});

test.each([
  ["hello", "/msg bo secret", false],
  ["hello", " /msg bo secret", false],
  ["hello", "/etc is full", true],
  ["/msg is a comand", "/msg is a command", true],
])("an edit from %j to %j is saved: %j", (text, edited, isSaved) => {
  const id = `${MY_UID}.1`;
  const client = TestClient.inLobby(wireMessages(1, 1).map((one) => ({ ...one, id, uid: MY_UID, text })));
  client.run(startEdit, id);
  client.submitText(edited, "n1");
  expect(client.outbox().map(({ body }) => body.kind)).toEqual(isSaved ? ["edit"] : []);
  expect(client.lobby.note?.tone).toBe(isSaved ? undefined : "warn");
});

test("/reply answers the target of a jump, and afterwards the newest message again", () => {
  const client = TestClient.inLobby(wireMessages(1, 5));
  client.run(jumpToMessage, "lobby", "bob.2");
  client.submitText("/reply yes", "n1");
  client.submitText("/reply no", "n2");
  expect(client.outbox().map(({ body }) => body)).toMatchObject([{ replyTo: "bob.2" }, { replyTo: "bob.5" }]);
});

test.each([
  ["/notify all", "notify"],
  ["/msg gus hi", "conversation"],
] as const)("a late refusal of %s leaves the next draft alone", (line, type) => {
  const client = TestClient.member();
  client.node.refuse(type, "forbidden");
  client.submitText(line, "n1");
  client.run(changeDraft, "next");
  client.answer();
  expect([client.lobby.draft.text, (client.lobby.note ?? client.state.toasts[0])?.tone]).toEqual([
    "next",
    "warn",
  ]);
});

test.each([
  ["/urgent", 4001],
  ["/notify words", 65],
])("%s with %i characters sends nothing", (command, length) => {
  const client = TestClient.member();
  client.submitText(`${command} ${"x".repeat(length)}`, "n1");
  expect([client.takeSent(), client.lobby.note?.tone]).toEqual([[], "warn"]);
});

test("while the user replies to a message, commands mean no other one", () => {
  const client = TestClient.member([wireMessage(1), wireMessage(2, OWN)]);
  client.run(startReply, "bob.1");
  client.submitText("/delete", "n1");
  client.submitText("/save", "n2");
  client.answer();
  expect([client.texts(), client.node.saved]).toMatchObject([["m1", "m2"], [{ message: { id: "bob.1" } }]]);
  expect(client.toasts()).toMatchInlineSnapshot(`
    [
      "Saved for later.",
    ]
  `);
});
