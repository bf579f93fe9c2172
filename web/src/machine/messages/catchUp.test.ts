import { describe, expect, test } from "vitest";
import type { ClientFrame, WireMessage, ServerFrame } from "../../protocol/frames";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { newMessageFrame, only, ORIGIN, roomFrame, wireMessage, wireMessages } from "../testFrames";

function historyPage(
  frame: ClientFrame | undefined,
  messages: WireMessage[],
  since: number,
  more: boolean,
): ServerFrame {
  return { type: "history", re: frame?.re ?? 0, room: "lobby", messages, more, since: { [ORIGIN]: since } };
}

describe("catching up with missed events", () => {
  test("a live event advances `since` for its own origin only", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.receive(newMessageFrame(4));
    client.receive(newMessageFrame(5, { origin: "n2-bbbb3333", seq: 7 }));
    client.receive({
      type: "message_update",
      room: "lobby",
      id: "bob.1",
      ts: 9,
      origin: ORIGIN,
      seq: 5,
      deleted: true,
    });
    client.receive({ type: "topic", room: "lobby", topic: "t", user: "bob", ts: 9, origin: ORIGIN, seq: 6 });
    expect(client.lobby.history.since).toEqual({ [ORIGIN]: 6, "n2-bbbb3333": 7 });
  });

  test("the acknowledgement of a sent message does not advance `since`", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.submitText("hello", "NONCE");
    client.receive({
      type: "sent",
      nonce: "NONCE",
      room: "lobby",
      id: "x.NONCE",
      ts: 9000,
      origin: ORIGIN,
      seq: 9,
      copies: 1,
    });
    expect(client.lobby.history.since).toEqual({ [ORIGIN]: 3 });
  });

  test("after a reconnect, the client requests the events after `since`, page by page", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    expect(join).toMatchObject({ room: "lobby", since: { [ORIGIN]: 3 } });
    client.receive(roomFrame(join?.re, wireMessages(4, 5), { more: true, since: { [ORIGIN]: 5 } }));
    const [first] = client.takeSent();
    expect(first).toMatchObject({ type: "history", since: { [ORIGIN]: 5 } });
    // A new message arrives while the web app still lacks earlier ones. The web app shows it, but must not advance `since`.
    // The web app requests only the events after `since`, so it would never get the earlier messages.
    client.receive(newMessageFrame(9));
    expect(client.lobby.history.since).toEqual({ [ORIGIN]: 5 });
    expect(client.texts()).toEqual(["m1", "m2", "m3", "m4", "m5", "m9"]);
    client.receive(historyPage(first, wireMessages(6, 8), 8, true));
    const [second] = client.takeSent();
    expect(second).toMatchObject({ type: "history", since: { [ORIGIN]: 8 } });
    client.receive(historyPage(second, [wireMessage(9)], 9, false));
    expect(client.texts()).toEqual(["m1", "m2", "m3", "m4", "m5", "m6", "m7", "m8", "m9"]);
    expect(client.lobby.history.catchUpPages).toBeNull();
    client.receive(newMessageFrame(10));
    expect(client.lobby.history.since).toEqual({ [ORIGIN]: 10 });
  });

  test("hundreds of missed messages and one that was written offline appear once, and in order", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    client.submitText("m305", "NONCE");
    expect(client.messages().at(-1)).toMatchObject({ text: "m305", status: "pending" });
    client.node.messages.push(...wireMessages(4, 304));
    const requests = [...client.connect(), ...client.settle()];
    expect(client.texts()).toEqual(wireMessages(1, 305).map(({ text }) => text));
    expect(client.messages().at(-1)?.status).toBe("sent");
    expect(only("send", requests)).toHaveLength(1);
  });

  test("missed events also update messages that the new node does not have", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    const change = { room: "lobby", origin: "n2-bbbb3333" } as const;
    client.receive(
      roomFrame(join?.re, [wireMessage(4)], {
        more: true,
        updates: [
          { ...change, id: "bob.2", ts: 9001, seq: 1, text: "two", edited: 9001 },
          { ...change, id: "carol.9", ts: 9002, seq: 2, deleted: true },
        ],
      }),
    );
    expect(client.texts()).toEqual(["m1", "two", "m3", "m4"]);
    const [next] = client.takeSent();
    const deleted = { ...change, id: "bob.3", ts: 9003, seq: 3, deleted: true };
    client.receive({ ...historyPage(next, [wireMessage(5)], 5, false), updates: [deleted] } as ServerFrame);
    expect(client.texts()).toEqual(["m1", "two", "", "m4", "m5"]);
  });

  test("after another connection loss, the client continues after the last page, not after the live events", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, wireMessages(4, 5), { more: true, since: { [ORIGIN]: 5 } }));
    client.receive(newMessageFrame(9));
    client.loseConnection();
    expect(client.connect("join").find((frame) => frame.type === "join")).toMatchObject({
      since: { [ORIGIN]: 5 },
    });
  });

  test("a live event that arrives before the missed ones does not advance `since`", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    client.connect("join");
    client.receive(newMessageFrame(9));
    expect(client.lobby.history.since).toEqual({ [ORIGIN]: 3 });
    client.loseConnection();
    expect(client.connect("join").find((frame) => frame.type === "join")).toMatchObject({
      since: { [ORIGIN]: 3 },
    });
  });

  test("the client applies missed reactions to loaded messages, and then stops requesting events", () => {
    const client = TestClient.inLobby(wireMessages(1, 300));
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    const reacted = wireMessages(1, 300).map((one) => ({ ...one, reactions: { "👍": ["bob"] } }));
    client.receive(roomFrame(join?.re, reacted.slice(0, 200), { more: true, since: { [ORIGIN]: 500 } }));
    const [request] = client.takeSent();
    client.receive(historyPage(request, reacted.slice(200), 600, false));
    expect(client.messages().filter((message) => message.reactions["👍"]?.length === 1)).toHaveLength(300);
    expect(client.messages()).toHaveLength(300);
    expect([
      client.takeSent().filter((frame) => frame.type === "history"),
      client.lobby.history.since,
    ]).toEqual([[], { [ORIGIN]: 600 }]);
  });

  test("a client that has missed too many events loads the newest messages instead", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.loseConnection();
    let request: ClientFrame | undefined = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(request?.re, wireMessages(4, 203), { more: true, since: { [ORIGIN]: 203 } }));
    let pages = 0;
    for (request = client.takeSent()[0]; request?.type === "history"; request = client.takeSent()[0]) {
      pages++;
      const from = 4 + 200 * pages;
      client.receive(historyPage(request, wireMessages(from, from + 199), from + 199, true));
    }
    expect(pages).toBeLessThan(10);
    expect(request).toMatchObject({ type: "join", room: "lobby" });
    expect(request).not.toHaveProperty("since");
    client.receive(roomFrame(request?.re, wireMessages(9951, 10_000), { more: true }));
    expect(client.messages()).toHaveLength(50);
    expect(client.lobby).toMatchObject({
      history: { since: { [ORIGIN]: 10_000 }, hasOlder: true, catchUpPages: null },
    });
  });

  test("after a `gap` frame, the client loads the newest messages", () => {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.receive({ type: "gap", room: "lobby", since: { [ORIGIN]: 3 } });
    const [join] = client.takeSent();
    expect(join).toMatchObject({ type: "join" });
    client.receive(roomFrame(join?.re, wireMessages(51, 100), { more: true }));
    expect([client.texts()[0], client.messages().length]).toEqual(["m51", 50]);
  });

  test("in a direct conversation, the client requests the events after its loaded messages", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "@bob");
    const [request] = client.takeSent();
    expect(request).toMatchObject({ type: "history", room: "@bob" });
    const direct = wireMessages(1, 2).map((one) => ({ ...one, room: "@bob" }));
    client.receive({ type: "history", re: request?.re ?? 0, room: "@bob", messages: direct, more: false });
    client.receive(newMessageFrame(3, { room: "@bob" }));
    client.loseConnection();
    const sent = client.connect();
    expect(sent.find((frame) => "room" in frame && frame.room === "@bob")).toMatchObject({
      type: "history",
      since: { [ORIGIN]: 3 },
    });
  });
});

describe("after the machine has slept with the tab open", () => {
  /**
   * Returns a client whose computer has just woken from five minutes of sleep, and the time at which the sleep began.
   * The user was looking at the lobby.
   */
  function wakingClient(): { client: TestClient; sleptAt: number } {
    const client = TestClient.inLobby(wireMessages(1, 3));
    client.advance(1000);
    const sleptAt = client.now;
    client.now += 5 * 60_000;
    return { client, sleptAt };
  }
  const written = (n: number, ms: number) => wireMessage(n, { ts: ms * 1000 });

  test("the missed messages get the `New` line, and new ones leave it where it is", () => {
    const { client, sleptAt } = wakingClient();
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    const missed = [4, 5].map((n) => written(n, sleptAt + n * 1000));
    client.receive(roomFrame(join?.re, missed, { more: true, since: { [ORIGIN]: 5 } }));
    const [next] = client.takeSent().filter((frame) => frame.type === "history");
    client.receive(historyPage(next, [written(6, sleptAt + 6000)], 6, false));
    client.receive({ type: "new_message", ...written(7, client.now) });
    expect(client.lobby).toMatchObject({ unread: 0, reading: { firstUnread: "bob.4" } });
  });

  test("a missed message gets the `New` line even if the connection has survived", () => {
    const { client, sleptAt } = wakingClient();
    client.receive({ type: "new_message", ...written(4, sleptAt + 1000) });
    client.receive({ type: "new_message", ...written(5, sleptAt + 2000) });
    expect(client.lobby).toMatchObject({ unread: 0, reading: { firstUnread: "bob.4" } });
  });

  test("a wrong clock of the browser does not make new messages count as missed", () => {
    const { client, sleptAt } = wakingClient();
    const hour = 3_600_000;
    client.loseConnection();
    client.receive({
      type: "connect",
      protocol: 1,
      server: "chat/0.8.0",
      node: "n1",
      time: (client.now - hour) * 1000,
      limits: client.state.limits,
    });
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, []));
    client.receive({ type: "new_message", ...written(4, client.now - hour) });
    expect(client.lobby.reading.firstUnread).toBeNull();
    client.receive({ type: "new_message", ...written(5, sleptAt + 1000 - hour) });
    expect(client.lobby.reading.firstUnread).toBe("bob.5");
  });
});
