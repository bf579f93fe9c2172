import { describe, expect, test } from "vitest";
import type { ClientFrame, WireMessage, ServerFrame } from "../../protocol/frames";
import { REFRESH_WITHIN_MS } from "../../protocol/limits";
import { requestOlder } from "./history";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { onScrolled } from "../attention/unread";
import { inCurrentRoom } from "../model/updateContext";
import { newMessageFrame, ORIGIN, roomFrame, sessionFrame, wireMessage, wireMessages } from "../testFrames";

type HistoryRequest = Extract<ClientFrame, { type: "history" }>;

/** Simulates that the web bridge has moved the session to another chat node. */
const moveToOtherNode = (client: TestClient): void => {
  client.answer();
  client.node.origin = "n2-bbbb3333";
  client.receive(sessionFrame(undefined));
  client.answer();
};

/** Returns the history requests that the client sends to the new node within the allowed time. */
function historyRequests(client: TestClient): HistoryRequest[] {
  client.advance(REFRESH_WITHIN_MS);
  return client
    .answer(client.takeSent(), ["history", "stats"])
    .filter((frame): frame is HistoryRequest => frame.type === "history");
}

const historyResponse = (
  request: HistoryRequest | undefined,
  messages: WireMessage[],
  more = false,
): ServerFrame => ({
  type: "history",
  re: request?.re ?? 0,
  room: "lobby",
  messages,
  more,
});

const withReactions = (n: number, names: string[]): WireMessage =>
  wireMessage(n, { reactions: { "👍": names } });

describe("after a move to another node", () => {
  test("the client loads its messages again and shows the new node's edits and reactions", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    moveToOtherNode(client);
    const [request, ...more] = historyRequests(client);
    expect([request, more]).toMatchObject([{ room: "lobby", before: 3001, limit: 3 }, []]);
    client.receive(
      historyResponse(request, [
        withReactions(1, ["bob", "mia"]),
        wireMessage(2, { text: "m2!", edited: 9000 }),
        wireMessage(3),
      ]),
    );
    expect(client.texts()).toEqual(["m1", "m2!", "m3"]);
    expect(client.messages()[0]?.reactions).toEqual({ "👍": ["bob", "mia"] });
    expect(historyRequests(client)).toEqual([]);
  });

  test("a refresh adds no messages, counts none as unread, and does not scroll", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.run(onScrolled, "lobby", false);
    moveToOtherNode(client);
    const [request] = historyRequests(client);
    // A refresh only updates messages that are already loaded, so it skips m4. The web app gets m4 when it requests missed
    // events, and only then counts m4 as unread.
    client.receive(historyResponse(request, [...wireMessages(1, 3), wireMessage(4)]));
    expect(client.texts()).toEqual(["m1", "m2", "m3"]);
    expect(client.lobby).toMatchObject({ unread: 0, reading: { newMessagesBelow: 0, following: false } });
  });

  test("a refresh does not undo a deletion or a later edit", () => {
    const edited = wireMessage(2, { text: "later", edited: 9000 });
    const client = TestClient.inLobby([wireMessage(1, { deleted: true }), edited]);
    moveToOtherNode(client);
    client.receive(
      historyResponse(historyRequests(client)[0], [
        wireMessage(1),
        wireMessage(2, { text: "earlier", edited: 8000 }),
      ]),
    );
    expect(client.messages().map((m) => [m.text, m.deleted])).toEqual([
      ["", true],
      ["later", false],
    ]);
  });

  test("a refresh does not undo a reaction that arrives during the request", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    moveToOtherNode(client);
    const [request] = historyRequests(client);
    const change = { id: "bob.1", ts: 5000, origin: ORIGIN, seq: 5, reactions: { "👍": ["bob"] } };
    client.receive({ type: "message_update", room: "lobby", ...change });
    client.receive(historyResponse(request, wireMessages(1, 2)));
    expect(client.messages()[0]?.reactions).toEqual({ "👍": ["bob"] });
  });

  test("the client refreshes a long timeline page by page, from the newest message to the oldest loaded one", () => {
    const client = TestClient.inLobby(wireMessages(101, 400), { more: true });
    moveToOtherNode(client);
    const [first] = historyRequests(client);
    expect(first).toMatchObject({ before: 400_001, limit: 200 });
    client.receive(historyResponse(first, wireMessages(201, 400), true));
    const [second] = historyRequests(client);
    expect(second).toMatchObject({ before: 201_000, limit: 100 });
    client.receive(historyResponse(second, wireMessages(101, 200), true));
    expect(historyRequests(client)).toEqual([]);
  });

  test("the client refreshes another room when the user opens it", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.run(openRoom, "ops");
    const join = client.takeSent().find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, [], { room: "ops" }));
    moveToOtherNode(client);
    expect(historyRequests(client)).toEqual([]);
    client.run(openRoom, "lobby");
    expect(historyRequests(client)).toMatchObject([{ room: "lobby", before: 2001 }]);
  });

  test("a reconnect to the same log loads no messages again", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.loseConnection();
    client.connect();
    expect(historyRequests(client)).toEqual([]);
  });

  test("after a reconnect, the client refreshes its messages once it has the missed events", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    client.node.origin = "n1-restored";
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    expect(historyRequests(client)).toEqual([]);
    client.receive(roomFrame(join?.re, wireMessages(3, 3), { since: { [ORIGIN]: 3 } }));
    expect(historyRequests(client)).toMatchObject([{ room: "lobby", before: 3001, limit: 3 }]);
  });

  test("after a temporary error, the client repeats the refresh", () => {
    const client = TestClient.inLobby(wireMessages(1, 2));
    moveToOtherNode(client);
    const [request] = historyRequests(client);
    client.receive({ type: "error", re: request?.re ?? 0, code: "unavailable", message: "no node" });
    expect(historyRequests(client)).toMatchObject([{ room: "lobby", before: 2001 }]);
  });

  test("the reader can load older messages during a refresh", () => {
    const client = TestClient.inLobby(wireMessages(101, 150), { more: true });
    moveToOtherNode(client);
    historyRequests(client);
    client.run(inCurrentRoom, requestOlder);
    expect(client.takeSent()).toMatchObject([{ type: "history", before: 101_000 }]);
  });
});

describe("a message that two nodes have stored", () => {
  test("the message appears at the earlier of its two times, and counts as unread once", () => {
    const early = { ts: 1500, origin: "n2-bbbb2222", seq: 7 };
    for (const order of [
      [wireMessage(3), wireMessage(3, early)],
      [wireMessage(3, early), wireMessage(3)],
    ]) {
      const client = TestClient.inLobby(wireMessages(1, 2));
      client.dispatch({ type: "visible", on: false });
      for (const one of order) client.receive({ ...one, type: "new_message" });
      expect(client.texts()).toEqual(["m1", "m3", "m2"]);
      expect(client.lobby.unread).toBe(1);
    }
  });

  test("a missed event with the later time does not move the message", () => {
    const client = TestClient.inLobby([
      wireMessage(1),
      wireMessage(3, { ts: 1500, origin: "n2-bbbb2222", seq: 7 }),
      wireMessage(2),
    ]);
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, [wireMessage(3, { deleted: true })], { since: { [ORIGIN]: 3 } }));
    expect(client.messages().map((m) => [m.id, m.deleted])).toEqual([
      ["bob.1", false],
      ["bob.3", true],
      ["bob.2", false],
    ]);
    client.receive(newMessageFrame(3));
    expect(client.messages().map((m) => m.deleted)).toEqual([false, true, false]);
  });
});
