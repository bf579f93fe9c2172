/** Tests of editing, jumping to messages, searching and moving between rooms. */
import { describe, expect, test } from "vitest";
import { cancelReplyOrEdit, changeDraft, startReply, submitDraft, toggleReaction } from "./messages/composer";
import { editLastMessage, startEdit } from "./messages/editing";
import { finishJump, jumpToMessage } from "./rooms/jump";
import { openRoom, stepRoom } from "./rooms/rooms";
import { loadMoreResults, startSearch } from "./panels/search";
import { findOrAddRoom, initialState } from "./model/state";
import { TestClient } from "./testClient";
import { onPartLoadFailed, setOverlay } from "./panels/ui";
import { MY_UID, ORIGIN, wireMessage, wireMessages } from "./testFrames";

const takeSentOfType = <T extends string>(client: TestClient, type: T) =>
  client.takeSent().find((frame): frame is Extract<typeof frame, { type: T }> => frame.type === type);

describe("editing", () => {
  const mine = wireMessage(1, { uid: MY_UID, from: "mia", text: "frist" });

  test("starting an edit sets the unsent draft aside, and submitting the edit restores it", () => {
    const client = TestClient.inLobby([mine]);
    client.run(changeDraft, "half a thought");
    client.run(startEdit, mine.id);
    expect(client.lobby.draft).toMatchObject({ text: "frist", editing: mine.id });
    client.run(changeDraft, "first");
    client.run(submitDraft, "e1");
    expect(client.lobby.draft).toEqual({
      text: "half a thought",
      replyTo: null,
      editing: null,
      textBeforeEdit: "",
    });
    expect(takeSentOfType(client, "edit")).toMatchObject({ id: mine.id, text: "first" });
  });

  test("a message that the user wrote as a guest cannot be edited", () => {
    const client = TestClient.inLobby([{ ...mine, id: "guest.1" }]);
    client.run(editLastMessage);
    expect(client.lobby.draft.editing).toBeNull();
  });

  test("cancelling an edit sends nothing and leaves the message as it was", () => {
    const client = TestClient.inLobby([mine]);
    client.run(editLastMessage);
    client.run(changeDraft, "something else");
    client.run(cancelReplyOrEdit);
    expect(client.lobby.draft.text).toBe("");
    expect(takeSentOfType(client, "edit")).toBeUndefined();
    expect(client.texts()).toEqual(["frist"]);
  });

  test("starting a reply ends the edit and restores the unsent draft", () => {
    const client = TestClient.inLobby([mine, wireMessage(2)]);
    client.run(changeDraft, "kept");
    client.run(startEdit, mine.id);
    client.run(startReply, "bob.2");
    expect(client.lobby.draft).toEqual({ text: "kept", replyTo: "bob.2", editing: null, textBeforeEdit: "" });
  });
});

test("a second click on a reaction removes it again", () => {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.run(toggleReaction, "bob.1", "👍", "r1");
  client.run(toggleReaction, "bob.1", "👍", "r2");
  expect(client.outbox().map((entry) => entry.body)).toEqual([
    { kind: "react", id: "bob.1", emoji: "👍", on: true },
    { kind: "react", id: "bob.1", emoji: "👍", on: false },
  ]);
});

describe("jumping to a message", () => {
  test("a jump to a loaded message only scrolls to it", () => {
    const client = TestClient.inLobby(wireMessages(1, 5));
    client.run(jumpToMessage, "lobby", "bob.2");
    expect(client.lobby.reading.jumpTarget).toBe("bob.2");
    expect(client.lobby.reading.following).toBe(false);
    expect(client.takeSent()).toEqual([]);
    client.run(finishJump, "lobby");
    expect(client.lobby.reading.jumpTarget).toBeNull();
  });

  test("a jump to an old message loads it with the messages before it, and then the newer ones", () => {
    const client = TestClient.inLobby(wireMessages(900, 920), { more: true });
    client.run(jumpToMessage, "lobby", "bob.50");
    const request = takeSentOfType(client, "history");
    expect(request).toMatchObject({ room: "lobby", id: "bob.50" });
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(1, 50),
      more: false,
    });
    expect(client.messages().map((message) => message.id)).toEqual(wireMessages(1, 50).map((one) => one.id));
    expect(client.lobby).toMatchObject({
      reading: { jumpTarget: "bob.50", following: false },
      history: { hasNewer: true },
    });
    const newer = takeSentOfType(client, "history");
    expect(newer).toMatchObject({ after: 50_000 });
    client.receive({
      type: "history",
      re: newer?.re ?? 0,
      room: "lobby",
      messages: wireMessages(51, 100),
      more: true,
    });
    expect(client.messages()).toHaveLength(100);
  });

  test("after a jump from another room, the room's newest messages do not replace the loaded ones", () => {
    const client = TestClient.inLobby(wireMessages(900, 920), { more: true });
    client.run(jumpToMessage, "lobby", "bob.50");
    const request = takeSentOfType(client, "history");
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(1, 50),
      more: true,
    });
    client.run(finishJump, "lobby");
    client.run(openRoom, "ops");
    client.takeSent();
    client.run(jumpToMessage, "lobby", "bob.50");
    const newest = client.takeSent().find((frame) => frame.type === "history");
    client.receive({
      type: "history",
      re: newest?.re ?? 0,
      room: "lobby",
      messages: wireMessages(900, 920),
      more: true,
    });
    expect(client.state.current).toBe("lobby");
    expect(client.messages().some((message) => message.id === "bob.50")).toBe(true);
    expect(client.lobby).toMatchObject({
      reading: { jumpTarget: "bob.50", following: false },
      history: { hasNewer: true },
    });
  });

  test("if the server does not find the message, the client shows a toast and does not scroll", () => {
    const client = TestClient.inLobby(wireMessages(1, 5));
    client.run(jumpToMessage, "lobby", "bob.gone");
    const re = takeSentOfType(client, "history")?.re ?? 0;
    client.receive({ type: "error", re, code: "no_such_message", message: "there is no such message" });
    expect(client.state.toasts.map((toast) => toast.text)).toEqual([
      "This message cannot be found any more.",
    ]);
    expect(client.messages()).toHaveLength(5);
    expect(client.lobby).toMatchObject({ reading: { jumpTarget: null, following: true } });
  });

  test("if the server does not answer, the client says so", () => {
    const client = TestClient.inLobby(wireMessages(1, 5));
    client.run(jumpToMessage, "lobby", "bob.9");
    client.waitForResponse();
    expect(client.state.toasts.map((toast) => toast.text)).toEqual(["The server did not answer. Try again."]);
    expect(client.messages()).toHaveLength(5);
  });

  test("the client keeps an edit that arrives while it loads the message", () => {
    const client = TestClient.inLobby(wireMessages(900, 920), { more: true });
    client.run(jumpToMessage, "lobby", "bob.50");
    const request = takeSentOfType(client, "history");
    const change = {
      type: "message_update",
      room: "lobby",
      id: "bob.50",
      ts: 921_000,
      origin: ORIGIN,
      seq: 921,
      text: "new",
      edited: 921_000,
    } as const;
    client.receive(change);
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(1, 50),
      more: false,
    });
    const newer = takeSentOfType(client, "history");
    client.receive({
      type: "history",
      re: newer?.re ?? 0,
      room: "lobby",
      messages: wireMessages(51, 60),
      more: true,
    });
    expect(client.texts()[49]).toBe("new");
  });
});

describe("searching", () => {
  const search = (client: TestClient, query: string, room: string | null = null) =>
    client.run(startSearch, query, query, room);
  const results = (re: number | string | undefined, from: number, to: number, more: boolean) => ({
    type: "found" as const,
    indexed: true,
    re: re ?? 0,
    messages: wireMessages(from, to).reverse(),
    more,
  });

  test("the client shows results page by page, newest first, and each message once", () => {
    const client = TestClient.inLobby();
    search(client, " disk from:bob ", "lobby");
    const first = takeSentOfType(client, "find");
    expect(first).toMatchObject({ query: "disk from:bob", room: "lobby", limit: 20 });
    expect(client.state.search.phase).toBe("loading");
    client.receive(results(first?.re, 21, 40, true));
    client.run(loadMoreResults);
    const second = takeSentOfType(client, "find");
    expect(second).toMatchObject({ before: 21_000 });
    client.receive(results(second?.re, 5, 21, false));
    expect(client.state.search.results.map((one) => one.ts)).toEqual(
      wireMessages(5, 40)
        .map((one) => one.ts)
        .reverse(),
    );
    expect(client.state.search).toMatchObject({ phase: "done", more: false, problem: null });
  });

  test("the client ignores the results of an earlier search", () => {
    const client = TestClient.inLobby();
    search(client, "one");
    const old = takeSentOfType(client, "find");
    search(client, "two");
    client.receive(results(old?.re, 1, 3, false));
    expect(client.state.search).toMatchObject({ phase: "loading", results: [] });
  });

  test("the client explains why a search failed", () => {
    const client = TestClient.inLobby();
    const message = "the quote is not closed";
    search(client, "x");
    client.receive({
      type: "error",
      re: takeSentOfType(client, "find")?.re ?? 0,
      code: "bad_frame",
      message,
    });
    expect(client.state.search.problem).toBe(message);
    search(client, "x");
    client.receive({ type: "pong", time: 0 });
    client.advance(9000);
    expect(client.state.search.phase).toBe("done");
    expect(client.state.search.problem).toMatchInlineSnapshot(`"The server did not answer. Try again."`);
  });
});

describe("switching rooms with the keyboard", () => {
  const inThree = () => {
    const client = TestClient.inLobby();
    for (const name of ["ops", "dev", "@bob"]) findOrAddRoom(client.state, name).joined = true;
    return client;
  };

  test("Alt and an arrow key open the next room in the list, and after the last room the first", () => {
    const client = inThree();
    const visited: string[] = [];
    for (let i = 0; i < 4; i++) {
      client.run(stepRoom, 1, false);
      visited.push(client.state.current);
    }
    expect(visited).toEqual(["ops", "@bob", "dev", "lobby"]);
    client.run(stepRoom, -1, false);
    expect(client.state.current).toBe("dev");
  });

  test("Alt, Shift and an arrow key skip rooms without unread messages", () => {
    const client = inThree();
    client.run(stepRoom, 1, true);
    expect(client.state.current).toBe("lobby");
    findOrAddRoom(client.state, "dev").unread = 2;
    client.run(stepRoom, 1, true);
    expect(client.state.current).toBe("dev");
  });
});

test("if the code of an overlay fails to load, the client closes the overlay and shows a toast", () => {
  const client = TestClient.inLobby();
  client.run(setOverlay, { kind: "switcher" });
  client.run(onPartLoadFailed);
  expect(client.state.overlay.kind).toBe("none");
  expect(client.state.toasts).toHaveLength(1);
});

test("a search stops at a page without news, and an empty one or one without a connection asks nothing", () => {
  const client = TestClient.member();
  const { search } = client.state;
  client.node.override("find", () => ({
    type: "found",
    messages: [wireMessage(1)],
    more: true,
    indexed: false,
  }));
  client.run(startSearch, "m1", "m1", null);
  expect(
    [1, 2, 3].map(() => (client.run(loadMoreResults), client.run(loadMoreResults), client.answer().length)),
  ).toEqual([1, 1, 0]);
  expect(search).toMatchObject({ partial: true });
  expect(client.run(startSearch, " ", " ", null)).toEqual([]);
  expect(search).toEqual({ ...initialState().search, serial: 2 });
  client.loseConnection();
  expect(client.run(startSearch, "m1", "m1", null)).toEqual([]);
  expect([search.phase, search.problem]).toMatchInlineSnapshot(`
    [
      "done",
      "There is no connection at the moment. Search again when it is back.",
    ]
  `);
});
