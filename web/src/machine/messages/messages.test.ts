import { describe, expect, test } from "vitest";
import { BELOW_ITEMS_MAX, SCROLLBACK_ITEMS_MAX, WINDOW_ITEMS_MAX } from "../../protocol/limits";
import { changeDraft, toggleReaction } from "./composer";
import { startEdit } from "./editing";
import { goToNewest, requestNewer, requestOlder } from "./history";
import { discardEntry, retryEntry } from "./outbox";
import type { Message } from "../model/state";
import { keyOf } from "../model/mergeMessages";
import { TestClient } from "../testClient";
import { onScrolled } from "../attention/unread";
import { inCurrentRoom } from "../model/updateContext";
import {
  MY_UID,
  newMessageFrame,
  ORIGIN,
  roomFrame,
  sessionFrame,
  wireMessage,
  wireMessages,
} from "../testFrames";

describe("the timeline", () => {
  test("the timeline sorts messages by time and then by origin", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    client.receive(newMessageFrame(5));
    client.receive(
      newMessageFrame(3, { origin: "n2-bbbb3333", id: "carol.3", nonce: "c3", uid: "carol", text: "c3" }),
    );
    client.receive(newMessageFrame(3));
    client.receive(newMessageFrame(2, { origin: "n2-bbbb3333" }));
    expect(client.texts()).toEqual(["m1", "m2", "m3", "c3", "m5"]);
  });

  test("the timeline compares origins by code units, not by the rules of a language", () => {
    const client = TestClient.inLobby();
    client.receive(newMessageFrame(1, { id: "a.1", nonce: "1", origin: "nb-aaaa2222", text: "lower" }));
    client.receive(newMessageFrame(1, { id: "a.2", nonce: "2", origin: "nB-aaaa2222", text: "upper" }));
    expect(client.texts()).toEqual(["upper", "lower"]);
  });

  test("a tab that has seen 512 logs asks for a shorter version vector", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    const askedAfter = (log: number) => {
      client.receive(newMessageFrame(log, { origin: `n${log}-a` }));
      return client.takeSent().some((frame) => frame.type === "history");
    };
    const logs = Array.from({ length: 511 }, (_, index) => index + 2);
    expect(logs.filter(askedAfter)).toEqual([512]);
  });

  test("a message that arrives twice appears once", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.receive(newMessageFrame(2));
    client.receive(newMessageFrame(4));
    client.receive(newMessageFrame(4));
    expect(client.texts()).toEqual(["m1", "m2", "m3", "m4"]);
  });

  test("a message that arrives again with an earlier time moves there", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.receive(newMessageFrame(5));
    const before = client.messages().at(-1) as Message;
    client.receive(newMessageFrame(5, { ts: 1500, origin: "n2-bbbb3333", seq: 1 }));
    expect(client.texts()).toEqual(["m1", "m5", "m2", "m3"]);
    expect(keyOf(client.messages()[1] as Message)).toBe(keyOf(before));
  });

  test("a message that arrives again with a later time does not move", () => {
    const client = TestClient.inLobby([
      wireMessage(1),
      wireMessage(2, { id: "bob.9", nonce: "9", text: "m9" }),
      wireMessage(3),
    ]);
    client.receive(newMessageFrame(9));
    expect(client.texts()).toEqual(["m1", "m9", "m3"]);
  });

  test("a page of history that overlaps the loaded messages adds no duplicates", () => {
    const client = TestClient.inLobby(wireMessages(100, 149), { more: true });
    client.run(inCurrentRoom, requestOlder);
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "history", before: 100_000 });
    client.receive(newMessageFrame(150));
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(60, 100),
      more: true,
    });
    expect(client.messages().map((m) => m.ts / 1000)).toEqual(Array.from({ length: 91 }, (_, i) => 60 + i));
  });

  test("the client keeps a late message that is missing from the page that it is loading", () => {
    const client = TestClient.inLobby(wireMessages(100, 149), { more: true });
    client.run(inCurrentRoom, requestOlder);
    const [request] = client.takeSent();
    client.receive(
      newMessageFrame(0, {
        id: "eve.1",
        nonce: "e1",
        uid: "eve",
        ts: 70_500,
        origin: "n2-bbbb3333",
        seq: 1,
        text: "late",
        late: true,
      }),
    );
    expect(client.texts()).not.toContain("late");
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(60, 99),
      more: true,
    });
    const texts = client.texts();
    expect(texts.indexOf("late")).toBe(texts.indexOf("m70") + 1);
  });

  test("the client does not add a live message that is older than the loaded ones", () => {
    const client = TestClient.inLobby(wireMessages(100, 149), { more: true });
    client.receive(newMessageFrame(50));
    expect(client.texts()).not.toContain("m50");
  });

  test("when the reader scrolls far back, the client drops the newest messages", () => {
    const top = SCROLLBACK_ITEMS_MAX + 1001;
    const client = TestClient.inLobby(wireMessages(top, top + 49), { more: true });
    for (let from = top - 1000; from > 0; from -= 1000) {
      client.run(onScrolled, "lobby", false);
      client.run(inCurrentRoom, requestOlder);
      const request = client.takeSent().find((frame) => frame.type === "history");
      client.receive({
        type: "history",
        re: request?.re ?? 0,
        room: "lobby",
        messages: wireMessages(from, from + 999),
        more: true,
      });
    }
    expect(client.lobby.timeline.length).toBeLessThanOrEqual(SCROLLBACK_ITEMS_MAX);
    expect(client.lobby.history.hasNewer).toBe(true);
    expect(client.texts()[0]).toBe("m1");
    const last = client.messages().at(-1);
    client.run(inCurrentRoom, requestNewer);
    expect(client.takeSent()).toMatchObject([{ type: "history", after: last?.ts }]);
  });

  test("for a reader at the end, the client drops the oldest messages", () => {
    const client = TestClient.inLobby(wireMessages(1, 50));
    for (let n = 51; n <= 5000; n++) client.receive(newMessageFrame(n));
    expect(client.lobby.timeline.length).toBeLessThanOrEqual(WINDOW_ITEMS_MAX);
    expect(client.texts().at(-1)).toBe("m5000");
    expect(client.lobby).toMatchObject({ history: { hasOlder: true, hasNewer: false } });
  });

  test("below a reader who has scrolled up, the client keeps some new messages and counts the others", () => {
    const client = TestClient.inLobby(wireMessages(1, 50));
    client.run(onScrolled, "lobby", false);
    for (let n = 51; n <= 5000; n++) client.receive(newMessageFrame(n));
    expect(client.lobby.timeline.length).toBe(50 + BELOW_ITEMS_MAX);
    expect(client.lobby).toMatchObject({ history: { hasNewer: true }, reading: { newMessagesBelow: 4950 } });
    client.run(inCurrentRoom, requestNewer);
    expect(client.takeSent()).toMatchObject([{ type: "history", after: (50 + BELOW_ITEMS_MAX) * 1000 }]);
  });

  test("a request for the newest messages replaces the loaded ones", () => {
    const client = TestClient.inLobby(wireMessages(1, 50));
    client.lobby.history.hasNewer = true;
    client.receive(newMessageFrame(900));
    expect(client.texts()).not.toContain("m900");
    client.run(inCurrentRoom, goToNewest);
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "history", room: "lobby" });
    client.receive(newMessageFrame(901));
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(851, 900),
      more: true,
    });
    expect(client.texts().at(-1)).toBe("m901");
    expect(client.lobby).toMatchObject({
      history: { hasOlder: true, hasNewer: false },
      reading: { following: true, newMessagesBelow: 0 },
    });
  });
});

describe("edits, reactions and deletions", () => {
  const change = { type: "message_update", room: "lobby", id: "bob.1", origin: ORIGIN } as const;

  test("an edit, a reaction and a deletion change the message in the timeline", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.receive({ ...change, ts: 3000, seq: 3, text: "better", edited: 3000 });
    client.receive({ ...change, ts: 4000, seq: 4, reactions: { "👍": ["bob", "mia"] } });
    expect(client.messages()[0]).toMatchObject({
      text: "better",
      edited: 3000,
      reactions: { "👍": ["bob", "mia"] },
    });
    client.receive({ ...change, ts: 5000, seq: 5, reactions: {} });
    expect(client.messages()[0]?.reactions).toEqual({});
    client.receive({ ...change, ts: 6000, seq: 6, deleted: true });
    expect(client.messages()[0]).toMatchObject({ text: "", deleted: true });
  });

  test("the later of two edits wins, and no edit undoes a deletion", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.receive({ ...change, ts: 9000, seq: 4, text: "second", edited: 9000 });
    client.receive({ ...change, ts: 8000, seq: 3, text: "first", edited: 8000 });
    expect(client.texts()[0]).toBe("second");
    client.receive({ ...change, ts: 9500, seq: 5, deleted: true });
    client.receive({ ...change, ts: 9900, seq: 6, text: "third", edited: 9900 });
    expect(client.messages()[0]).toMatchObject({ text: "", deleted: true });
  });

  test("a repeated live event does not undo an edit, but a loaded message replaces text and reactions", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.receive({ ...change, ts: 9000, seq: 4, text: "edited", edited: 9000 });
    client.receive({ ...change, ts: 9100, seq: 5, reactions: { "👀": ["bob"] } });
    client.receive(newMessageFrame(1));
    expect(client.messages()[0]).toMatchObject({ text: "edited", reactions: { "👀": ["bob"] } });
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(
      roomFrame(join?.re, [wireMessage(1, { text: "again", edited: 9500 })], { since: { [ORIGIN]: 7 } }),
    );
    expect(client.messages()[0]).toMatchObject({ text: "again", edited: 9500, reactions: {} });
  });

  test("the client applies an edit that arrives before the page with its message", () => {
    const client = TestClient.inLobby(wireMessages(100, 149), { more: true });
    client.run(inCurrentRoom, requestOlder);
    const [request] = client.takeSent();
    client.receive({ ...change, id: "bob.70", ts: 999_000, seq: 150, text: "new text", edited: 999_000 });
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "lobby",
      messages: wireMessages(60, 99),
      more: false,
    });
    expect(client.texts()).toContain("new text");
  });
});

describe("own messages", () => {
  test("a message is pending until `sent` or `new_message` arrives, in either order", () => {
    for (const order of ["sent first", "message first"]) {
      const client = TestClient.inLobby(wireMessages(1, 2));
      client.submitText("hello", "NONCE");
      const [send] = client.takeSent().filter((frame) => frame.type === "send");
      expect(send).toMatchObject({ room: "lobby", text: "hello", nonce: "NONCE", after: 2000 });
      expect(client.messages().at(-1)).toMatchObject({ text: "hello", status: "pending" });
      const article = client.messages().at(-1);
      const place = { ts: 3000, origin: ORIGIN, seq: 3 };
      const sent = {
        type: "sent",
        re: send?.re ?? 0,
        nonce: "NONCE",
        room: "lobby",
        id: `${MY_UID}.NONCE`,
        copies: 2,
        ...place,
      } as const;
      const echo = newMessageFrame(3, {
        id: `${MY_UID}.NONCE`,
        nonce: "NONCE",
        uid: MY_UID,
        from: "mia",
        text: "hello",
      });
      for (const frame of order === "sent first" ? [sent, echo] : [echo, sent]) client.receive(frame);
      expect(client.texts(), order).toEqual(["m1", "m2", "hello"]);
      expect(client.messages().at(-1), order).toMatchObject({
        id: `${MY_UID}.NONCE`,
        status: "sent",
        ts: 3000,
      });
      expect(keyOf(client.messages().at(-1) as Message)).toBe(keyOf(article as Message));
      expect(client.outbox()).toEqual([]);
    }
  });

  test("after a reconnect, the client repeats an unacknowledged message with the same nonce", () => {
    const client = TestClient.inLobby();
    client.submitText("hello", "NONCE");
    client.loseConnection();
    const sent = client.connect("send").filter((frame) => "room" in frame);
    expect(sent.map((frame) => frame.type)).toEqual(["join", "send"]);
    expect(sent[1]).toMatchObject({ nonce: "NONCE", text: "hello" });
    expect(client.messages()).toMatchObject([{ status: "pending" }]);
  });

  test("the client keeps messages that the user writes offline, and sends them in order", () => {
    const client = TestClient.inLobby();
    client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
    client.submitText("one", "N1");
    client.submitText("two", "N2");
    expect(client.effects.filter((e) => e.type === "save_outbox_entry")).toHaveLength(2);
    expect(client.texts()).toEqual(["one", "two"]);
    client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
    client.takeSent();
    const [first, ...others] = client.connect("send").filter((frame) => frame.type === "send");
    expect([first, others]).toMatchObject([{ nonce: "N1" }, []]);
    client.receive({
      type: "sent",
      re: first?.re ?? 0,
      nonce: "N1",
      room: "lobby",
      id: "x.N1",
      ts: 1,
      origin: ORIGIN,
      seq: 1,
      copies: 1,
    });
    expect(client.takeSent()).toMatchObject([{ type: "send", nonce: "N2" }]);
  });

  test("after a reload, the client shows unsent messages and sends them", () => {
    const first = TestClient.inLobby();
    first.submitText("kept", "NONCE");
    const outbox = JSON.parse(JSON.stringify(first.outbox())) as typeof first.state.outbox;
    const client = new TestClient();
    client.start({ name: "mia", token: "token", rooms: ["lobby"], outbox });
    expect(client.messages()).toMatchObject([{ text: "kept", status: "pending" }]);
    const sent = client.connect("join", "send");
    expect(sent.filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "NONCE", text: "kept" }]);
    client.receive(roomFrame(sent.find((frame) => frame.type === "join")?.re, wireMessages(1, 2)));
    expect(client.texts()).toEqual(["m1", "m2", "kept"]);
  });

  test("the client sends a message that the user wrote between a reload and the new connection", () => {
    const client = new TestClient();
    client.start({ name: "mia", uid: MY_UID, token: "token", rooms: ["lobby"], current: "lobby" });
    client.submitText("still offline", "NONCE");
    expect(client.messages()).toMatchObject([{ text: "still offline", uid: MY_UID, status: "pending" }]);
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    const signIn = client.takeSent().find((frame) => frame.type === "user_join");
    client.receive(sessionFrame(signIn?.re));
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "NONCE" }]);
  });

  test("the client does not send the messages of this browser's previous user", () => {
    const first = TestClient.inLobby();
    first.submitText("theirs", "NONCE");
    const outbox = first.outbox().map((entry) => ({ ...entry, uid: "somebody" }));
    const client = new TestClient();
    client.start({ name: "mia", token: "token", rooms: ["lobby"], outbox });
    expect(client.connect("send").filter((frame) => frame.type === "send")).toEqual([]);
    expect(client.messages()).toMatchObject([{ status: "failed" }]);
  });

  test("a message that the server refuses stays failed until the user retries or discards it", () => {
    const client = TestClient.inLobby();
    client.submitText("no", "NONCE");
    const [send] = client.takeSent().filter((frame) => frame.type === "send");
    client.receive({
      type: "error",
      re: send?.re ?? 0,
      code: "forbidden",
      message: "you may not write here",
    });
    expect(client.messages()).toMatchObject([{ status: "failed", problem: "you may not write here" }]);
    client.advance(4000);
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
    client.run(retryEntry, "NONCE");
    expect(client.takeSent()).toMatchObject([{ type: "send", nonce: "NONCE" }]);
    expect(client.messages()).toMatchObject([{ status: "pending" }]);
    client.run(discardEntry, "NONCE");
    expect([client.messages(), client.outbox()]).toEqual([[], []]);
  });

  test("after a temporary error, the client waits and keeps the order of its messages", () => {
    const client = TestClient.inLobby();
    client.submitText("one", "N1");
    client.submitText("two", "N2");
    const [send] = client.takeSent().filter((frame) => frame.type === "send");
    client.receive({
      type: "error",
      re: send?.re ?? 0,
      code: "rate_limited",
      message: "slow down",
      retry_after_ms: 1200,
    });
    client.advance(1000);
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
    client.advance(500);
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "N1" }]);
    expect(client.messages()).toMatchObject([{ status: "pending" }, { status: "pending" }]);
  });

  test("the client repeats a message that gets no answer for a long time", () => {
    const client = TestClient.inLobby();
    client.submitText("hello", "NONCE");
    client.takeSent();
    for (let i = 0; i < 20; i++) {
      client.advance(500);
      client.dispatch({ type: "connection_data", serial: client.state.connection.serial });
    }
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "NONCE" }]);
  });

  test("the client does not send an empty or too long text", () => {
    const client = TestClient.inLobby();
    client.submitText(" \n ", "N1");
    client.submitText("😀".repeat(4001), "N2");
    expect(client.takeSent().filter((frame) => frame.type === "send")).toEqual([]);
    client.submitText("😀".repeat(4000), "N3");
    expect(client.takeSent().filter((frame) => frame.type === "send")).toHaveLength(1);
  });

  test("the client repeats edits and reactions until the server answers", () => {
    const client = TestClient.inLobby([wireMessage(1, { id: `${MY_UID}.1`, uid: MY_UID, from: "mia" })]);
    client.run(startEdit, `${MY_UID}.1`);
    client.submitText("changed", "N1");
    client.run(toggleReaction, `${MY_UID}.1`, "👍", "N2");
    const [edit] = client.takeSent().filter((frame) => frame.type === "edit");
    expect(edit).toMatchObject({ id: `${MY_UID}.1`, text: "changed", nonce: "N1" });
    client.loseConnection();
    const again = client.connect("edit").find((frame) => frame.type === "edit");
    expect(again).toMatchObject({ nonce: "N1" });
    client.receive({ type: "ok", re: again?.re ?? 0, ts: 9000, origin: ORIGIN, seq: 2 });
    expect(client.takeSent()).toMatchObject([{ type: "react", emoji: "👍", on: true, nonce: "N2" }]);
  });

  test("while no node is reachable, a message stays pending without a toast, and the client repeats it", () => {
    const client = TestClient.inLobby();
    client.run(changeDraft, "hel");
    client.submitText("hello", "N1");
    const send = client.takeSent().find((frame) => frame.type === "send");
    const refusal = { type: "error", code: "unavailable", message: "no node can be reached" } as const;
    // The first error has no request id (`re`), as when the server refuses a typing notification. The second error
    // answers the `send` request.
    client.receive({ ...refusal, retry_after_ms: 1000 });
    client.receive({ ...refusal, re: send?.re ?? 0, retry_after_ms: 1000 });
    expect(client.state.toasts).toEqual([]);
    expect(client.messages().map((message) => message.status)).toEqual(["pending"]);
    client.advance(1000);
    expect(client.takeSent().filter((frame) => frame.type === "send")).toMatchObject([{ nonce: "N1" }]);
  });

  test("if the server does not set a topic, the composer says so", () => {
    const client = TestClient.inLobby();
    client.submitText("/topic x", "N1");
    const [request] = client.takeSent();
    client.receive({ type: "error", re: request?.re ?? 0, code: "unavailable", message: "the same nonce" });
    expect(client.lobby.note?.text).toBe("The topic was not changed. Try again in a moment.");
  });
});
