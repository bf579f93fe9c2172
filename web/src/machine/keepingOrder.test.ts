/** Tests of muting people, of deleting their messages, and of what a muted user sees. */
import { describe, expect, test } from "vitest";
import { COMMANDS } from "../protocol/generatedCommands";
import { changeDraft, deleteMessage, submitDraft, toggleReaction } from "./messages/composer";
import { startEdit } from "./messages/editing";
import { retryNow } from "./session/connection";
import { retryEntry } from "./messages/outbox";
import { openRoom } from "./rooms/rooms";
import { TestClient } from "./testClient";
import { errorFrame, MY_UID, OWN, wireMessage } from "./testFrames";
import { openThread } from "./threads/threads";

const MUTED = {
  type: "error",
  code: "forbidden",
  message: "you are muted for 60 more minutes",
  retry_after_ms: 3_600_000,
} as const;

describe("a muted user", () => {
  test("the composer says until when, and the message stays", () => {
    const client = TestClient.inLobby();
    client.submitText("buy my watches", "n1");
    const re = client.takeSent().find((frame) => frame.type === "send")?.re ?? 0;
    client.receive({ ...MUTED, re });
    expect(client.lobby.note).toMatchObject({ tone: "warn" });
    expect(client.lobby.note?.text).toMatch(
      /^You are silenced until .*\d:\d\d.*: you can read, but not write\.$/,
    );
    expect(client.messages()).toMatchObject([{ text: "buy my watches", status: "failed" }]);
    client.run(retryEntry, "n1");
    expect(client.takeSent()).toContainEqual(expect.objectContaining({ type: "send", nonce: "n1" }));
  });

  test("the text of an edit returns to the composer", () => {
    const mine = wireMessage(1, { uid: MY_UID, from: "mia", text: "first" });
    const client = TestClient.inLobby([mine]);
    client.run(startEdit, mine.id);
    client.run(changeDraft, "second");
    client.run(submitDraft, "n1");
    client.receive({ ...MUTED, re: client.takeSent().find((frame) => frame.type === "edit")?.re ?? 0 });
    expect(client.lobby.draft).toMatchObject({ text: "second", editing: mine.id });
    expect(client.lobby.note?.text).toContain("You are silenced until");
    expect(client.outbox()).toEqual([]);
  });
});

describe("somebody who is removed from the chat", () => {
  const REASON = "an administrator has removed you from this chat";

  test("nothing that was waiting is lost, and nothing is sent unless the user asks for it", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    client.submitText("first", "n1");
    client.submitText("second", "n2");
    client.run(toggleReaction, "bob.1", "👍", "n3");
    client.run(changeDraft, "half a thought");
    const effects = client.receive({ type: "disconnect", reason: "banned", message: REASON });
    const failed = { status: "failed", problem: REASON };
    expect(client.messages()).toMatchObject([failed, failed]);
    expect(client.outbox().map(({ nonce }) => nonce)).toEqual(["n1", "n2"]);
    expect(effects.filter(({ type }) => type === "save_outbox_entry")).toHaveLength(2);
    expect(client.state.toasts.map(({ text }) => text)).toEqual([REASON]);
    expect(client.lobby.draft.text).toBe("half a thought");

    client.run(retryNow);
    expect(client.connect().filter(({ type }) => type === "send")).toEqual([]);
    client.run(retryEntry, "n2");
    expect(client.takeSent()).toMatchObject([{ type: "send", nonce: "n2", text: "second" }]);
  });

  test.each(["at once", "at the next sign-in"])(
    "the tab drops the messages, which may be erased: %s",
    (when) => {
      const client = TestClient.member([wireMessage(1, OWN), wireMessage(2)]);
      client.run(openThread, "bob.2");
      if (when === "at once") client.receive({ type: "disconnect", reason: "banned", message: REASON });
      else {
        client.loseConnection();
        client.node.override("user_join", () => errorFrame("forbidden", { message: REASON }));
        client.connect();
      }
      const { connection, thread, offline } = client.state;
      expect([connection.phase, client.messages(), thread, offline.copy.rooms.size]).toEqual([
        "ended",
        [],
        null,
        0,
      ]);
    },
  );

  test("a message that the user tries to send again is refused at once", () => {
    const client = TestClient.inLobby();
    client.submitText("first", "n1");
    client.receive({ type: "disconnect", reason: "banned", message: REASON });
    client.run(retryEntry, "n1");
    expect(client.messages()).toMatchObject([{ status: "failed", problem: REASON }]);
  });
});

test("the client sends the deletion of somebody else's message, and shows why the server refuses it", () => {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.run(deleteMessage, "bob.1", "n1");
  const [request] = client.takeSent();
  expect(request).toMatchObject({ type: "delete", id: "bob.1" });
  client.receive({ type: "error", re: request?.re ?? 0, code: "forbidden", message: "bob is an owner" });
  expect(client.state.toasts.map(({ text }) => text)).toEqual(["bob is an owner"]);
  expect(client.texts()).toEqual(["m1"]);
});

describe("the commands of administrators", () => {
  test("/mute with a name needs minutes, and with a room mutes only its counter", () => {
    const client = TestClient.inLobby();
    client.submitText("/mute bob soon", "n1");
    expect(client.lobby.note?.text).toContain("For how many minutes?");
    client.submitText("/mute lobby", "n2");
    expect(client.state.lists.muted).toEqual(["lobby"]);
  });

  test("/private makes this room private for the people who are named", () => {
    const client = TestClient.inLobby();
    client.receive({ type: "rank", rank: "administrator" });
    client.run(openRoom, "ops");
    client.submitText("/private bob @carol", "n1");
    const dialog = { kind: "close_room", room: "ops" };
    expect(client.state.overlay).toEqual({ ...dialog, names: ["bob", "carol"] });
    client.submitText("/private", "n2");
    expect(client.state.overlay).toEqual(dialog);
    client.run(openRoom, "@bob");
    client.submitText("/private", "n3");
    expect(client.state.rooms.map(({ name }) => name)).toContain("@bob");
  });

  test("/help lists the names that the terminal client has too", () => {
    const names = COMMANDS.map(({ names }) => `/${names[0]}`);
    expect(names).toEqual(expect.arrayContaining(["/silence", "/private"]));
    expect(names).not.toContain("/close");
  });

  test("/close leaves a room or closes a conversation, also for an administrator", () => {
    const client = TestClient.inLobby();
    client.receive({ type: "rank", rank: "administrator" });
    for (const room of ["ops", "@bob"]) {
      client.run(openRoom, room);
      client.submitText("/close", room);
      expect([client.state.overlay.kind, client.state.rooms.map(({ name }) => name)]).toEqual([
        "none",
        ["lobby"],
      ]);
    }
  });
});
