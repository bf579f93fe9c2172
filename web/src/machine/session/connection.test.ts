import { describe, expect, test } from "vitest";
import { changeDraft } from "../messages/composer";
import { backoffMs, connectionState, onFallbackToPolling, retryNow, reconnect } from "./connection";
import { openRoom } from "../rooms/rooms";
import { changeName, chooseName, signOut } from "./session";
import { TestClient } from "../testClient";
import { MY_UID, newMessageFrame, ORIGIN, sessionFrame, wireMessage, only } from "../testFrames";

const openedTransports = (client: TestClient) =>
  client.effects.filter((effect) => effect.type === "open").map((effect) => effect.transport);

function failConnection(client: TestClient): void {
  client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
}

function pollingClient(): TestClient {
  const client = new TestClient();
  client.start({ name: "mia", token: "token" });
  client.run(onFallbackToPolling);
  client.connect();
  return client;
}

describe("the connection", () => {
  test("the retry delay doubles up to five seconds, and half of it is random", () => {
    expect([0, 1, 2, 3, 10, 99].map((tries) => backoffMs(tries, 1))).toEqual([
      100, 200, 400, 800, 5000, 5000,
    ]);
    expect([0, 1, 99].map((tries) => backoffMs(tries, 0))).toEqual([50, 100, 2500]);
  });

  test("the client sends a ping over a silent connection, and drops it if no answer comes", () => {
    const client = TestClient.inLobby();
    client.advance(2500);
    expect(client.takeSent().filter((frame) => frame.type === "ping")).toEqual([]);
    client.advance(1000);
    const pings = client.takeSent().filter((frame) => frame.type === "ping");
    expect(pings).toHaveLength(1);
    client.advance(3000);
    expect(client.effects.map((effect) => effect.type)).toContain("close");
    expect(client.state.connection.phase).toBe("waiting");
    expect(connectionState(client.state.connection)).toBe("connecting");
  });

  test.each([
    { type: "no_node" },
    { type: "error", code: "unavailable", message: "no node can be reached" },
  ] as const)(
    "after the frame `$type`, the client shows that it is connecting until a node answers",
    (frame) => {
      const client = TestClient.inLobby();
      expect(connectionState(client.state.connection)).toBe("online");
      client.receive(frame);
      expect(connectionState(client.state.connection)).toBe("connecting");
      client.receive(newMessageFrame(1));
      expect(connectionState(client.state.connection)).toBe("online");
    },
  );

  test("a pong in time keeps the connection", () => {
    const client = TestClient.inLobby();
    client.advance(3000);
    const [ping] = client.takeSent().filter((frame) => frame.type === "ping");
    client.receive({ type: "pong", re: ping?.re ?? 0, time: 1 });
    client.advance(2500);
    expect(client.state.connection.phase).toBe("up");
  });

  test("during an outage, each attempt begins with a WebSocket", () => {
    const client = TestClient.inLobby();
    for (let i = 0; i < 3; i++) {
      failConnection(client);
      client.run(onFallbackToPolling);
      client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
      client.dispatch({ type: "connection_data", serial: client.state.connection.serial });
    }
    expect(openedTransports(client)).toEqual(["ws", "ws", "ws"]);
    expect(connectionState(client.state.connection)).toBe("offline");
  });

  test("a polling client that loses its connection polls again, and tries a WebSocket if that fails", () => {
    const client = pollingClient();
    failConnection(client);
    failConnection(client);
    expect(openedTransports(client)).toEqual(["poll", "ws"]);
  });

  test("a client whose working connections are lost does not start polling", () => {
    const client = TestClient.inLobby();
    for (let i = 0; i < 3; i++) {
      failConnection(client);
      client.connect();
    }
    expect(client.state.connection.transport).toBe("ws");
  });

  test("a polling client switches to a WebSocket when a probe succeeds", () => {
    const client = pollingClient();
    expect(connectionState(client.state.connection)).toBe("polling");
    client.advance(33_000);
    expect(client.effects.filter((effect) => effect.type === "probe_socket")).toHaveLength(2);
    client.answer(client.takeSent(), ["stats"]);
    client.dispatch({ type: "socket_probe_succeeded", greeting: null });
    client.connect();
    expect(connectionState(client.state.connection)).toBe("online");
  });

  test("a polling client waits for an answer before it switches to a WebSocket", () => {
    const client = pollingClient();
    client.settle(3000);
    const answers: unknown[] = [];
    client.run((context) => context.ask({ type: "ping" }, (answer) => answers.push(answer?.type)));
    client.dispatch({ type: "socket_probe_succeeded", greeting: null });
    client.answer();
    expect(answers).toEqual(["pong"]);

    client.advance(2500);
    expect(client.effects).toContainEqual({ type: "probe_socket" });
    client.answer();
    client.dispatch({ type: "socket_probe_succeeded", greeting: null });
    expect(openedTransports(client)).toEqual(["ws"]);
  });

  test("a client that must poll tries no WebSocket, neither as a probe nor after a failure", () => {
    const client = new TestClient();
    const savedState = { ...TestClient.emptySavedState(), name: "mia", token: "token" };
    client.dispatch({ type: "started", tab: "", savedState, pollOnly: true, room: null, isSecure: true });
    for (let i = 0; i < 3; i++) failConnection(client);
    expect(openedTransports(client)).toEqual(["poll", "poll", "poll", "poll"]);
    client.connect();
    expect(connectionState(client.state.connection)).toBe("polling");
    client.advance(33_000);
    expect(client.effects).not.toContainEqual({ type: "probe_socket" });
  });

  test("the pauses between failed attempts grow, and the user can end one at once", () => {
    const client = TestClient.inLobby();
    for (let i = 0; i < 8; i++) failConnection(client);
    const pauses = client.effects.flatMap((effect) => (effect.type === "retry_after" ? effect.ms : []));
    expect(pauses).toEqual([50, 100, 200, 400, 800, 1600, 2500, 2500]);

    client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
    expect(connectionState(client.state.connection)).toBe("offline");
    expect(client.run(retryNow)).toMatchObject([{ type: "open" }]);
    client.connect();
    expect(client.state.connection.phase).toBe("up");
  });

  test("the client ignores the frames and the end of an old connection", () => {
    const client = TestClient.inLobby();
    const old = client.state.connection.serial;
    client.loseConnection();
    client.connect();
    client.dispatch({ type: "connection_frame", serial: old, frame: newMessageFrame(9) });
    client.dispatch({ type: "connection_closed", serial: old });
    expect([client.texts(), client.state.connection.phase]).toEqual([[], "up"]);
  });

  test("the client of a removed user reconnects only when the user asks for it", () => {
    const client = TestClient.inLobby();
    client.receive({ type: "disconnect", reason: "banned", message: "you were removed" });
    client.advance(60_000);
    expect(openedTransports(client)).toEqual([]);
    expect([client.state.connection.phase, client.state.connection.endReason]).toEqual([
      "ended",
      "you were removed",
    ]);
    client.run(retryNow);
    expect(openedTransports(client)).toEqual(["ws"]);
  });
});

describe("signing in and out", () => {
  test("if the name is taken, the sign-in form suggests a free one", () => {
    const client = new TestClient();
    client.start();
    client.run(changeName, " alice ");
    client.run(chooseName, " alice ");
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    const [signIn] = client.takeSent();
    expect(signIn).toMatchObject({ type: "user_join", name: "alice" });
    client.receive({
      type: "error",
      re: signIn?.re ?? 0,
      code: "name_taken",
      message: "alice is taken",
      suggestion: "alice-2",
    });
    expect(client.state.signInForm).toMatchObject({
      name: "alice",
      busy: false,
      problem: "alice is taken",
      suggestion: "alice-2",
    });
    client.run(chooseName, "alice-2");
    expect(client.takeSent()).toMatchObject([{ type: "user_join", name: "alice-2" }]);
  });

  test("if the server refuses the token, the client signs in with the name", () => {
    const client = new TestClient();
    client.start({ name: "mia", token: "old" });
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    const [signIn] = client.takeSent();
    expect(signIn).toMatchObject({ type: "user_join", token: "old" });
    client.receive({ type: "error", re: signIn?.re ?? 0, code: "bad_token", message: "no" });
    const [again] = client.takeSent();
    expect(again).toMatchObject({ type: "user_join", name: "mia" });
    client.receive(sessionFrame(again?.re));
    expect(client.state.me).toEqual({ name: "mia", uid: "meuid2345678" });
  });

  test("the sign-in page opens no connection before the user has chosen a name", () => {
    const client = new TestClient();
    client.start({ name: "mia" });
    client.advance(60_000);
    expect([openedTransports(client), client.state.signInForm.name]).toEqual([[], "mia"]);
  });

  test("signing out deletes the user's data, and the client does not reconnect", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    client.run(signOut);
    expect(client.effects).toContainEqual({ type: "save_value", key: "token", value: null });
    client.advance(60_000);
    expect([client.state.me, client.state.rooms, openedTransports(client)]).toEqual([null, [], []]);
  });
});

describe("rooms and people", () => {
  test("a user counts as typing until their message arrives or six seconds have passed", () => {
    const client = TestClient.inLobby();
    const typing = (uid: string, user: string) =>
      client.receive({ type: "typing", room: "lobby", uid, user, on: true });
    typing("bob", "bob");
    typing("carol", "carol");
    client.receive(newMessageFrame(1));
    expect(client.lobby.typing.map((one) => one.name)).toEqual(["carol"]);
    client.settle(5500);
    expect(client.lobby.typing).toHaveLength(1);
    client.settle(1000);
    expect(client.lobby.typing).toEqual([]);
  });

  test("the client sends typing notifications at most every three seconds", () => {
    const client = TestClient.inLobby();
    for (let i = 1; i <= 8; i++) {
      client.run(changeDraft, "x".repeat(i));
      client.now += 500;
    }
    expect(client.takeSent().filter((frame) => frame.type === "typing")).toHaveLength(2);
    client.run(changeDraft, "");
    expect(client.takeSent()).toMatchObject([{ type: "typing", on: false }]);
  });

  test("arrivals and departures share one notice, which omits users who joined and left", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    const join = (name: string) =>
      client.receive({ type: "user_join", room: "lobby", user: { name, uid: name }, total: 3 });
    join("bob");
    join("carol");
    client.receive({ type: "user_leave", room: "lobby", user: "bob", uid: "bob", reason: "leave", total: 2 });
    expect([...client.lobby.timeline]).toMatchObject([
      { kind: "message" },
      { kind: "notice", changes: [{ user: { name: "carol" }, kind: "online" }] },
    ]);
    client.receive({
      type: "user_leave",
      room: "lobby",
      user: "carol",
      uid: "carol",
      reason: "lost",
      total: 1,
    });
    expect([...client.lobby.timeline]).toHaveLength(1);
    expect(client.lobby.total).toBe(1);
  });

  test("a user who returns to many new messages is taken to the first, and they stay unread", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    client.dispatch({ type: "visible", on: false });
    for (let number = 2; number <= 89; number++) client.receive(newMessageFrame(number));
    client.dispatch({ type: "visible", on: true });
    expect(client.lobby).toMatchObject({ unread: 88, reading: { jumpTarget: "bob.2" } });
  });

  test("new messages count as unread while the tab is hidden, and as read when the user returns", () => {
    const client = TestClient.inLobby(Array.from({ length: 3 }, (_, i) => wireMessage(i + 1)));
    client.dispatch({ type: "visible", on: false });
    client.receive(newMessageFrame(4));
    client.receive(newMessageFrame(5));
    expect(client.lobby).toMatchObject({ unread: 2, reading: { firstUnread: "bob.4" } });
    client.dispatch({ type: "visible", on: true });
    expect(client.lobby).toMatchObject({ unread: 0, reading: { firstUnread: "bob.4" } });
    client.advance(1500);
    expect(client.takeSent().filter((frame) => frame.type === "read")).toMatchObject([
      { room: "lobby", since: { [ORIGIN]: 5 } },
    ]);
    client.advance(5000);
    expect(client.takeSent().filter((frame) => frame.type === "read")).toEqual([]);
  });

  test("the user's own message advances the read marker", () => {
    const client = TestClient.inLobby([wireMessage(1)]);
    client.advance(1500);
    client.takeSent();
    client.receive(newMessageFrame(2, { uid: MY_UID, from: "mia" }));
    client.advance(1500);
    expect(client.takeSent().filter((frame) => frame.type === "read")).toMatchObject([
      { room: "lobby", since: { [ORIGIN]: 2 } },
    ]);
  });

  test("the user can open a room called __proto__", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "__proto__");
    expect(client.state.rooms.map((room) => room.name)).toEqual(["lobby", "__proto__"]);
    expect(client.takeSent()).toMatchObject([{ type: "join", room: "__proto__" }]);
  });

  test("if the server refuses a room, the client closes it and shows the reason", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "no way");
    const [join] = client.takeSent();
    client.receive({ type: "error", re: join?.re ?? 0, code: "bad_room", message: "a room has no spaces" });
    expect([client.state.current, client.state.toasts[0]?.text]).toEqual(["", "a room has no spaces"]);
  });

  test("a direct conversation takes over the new name of the other user", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "@bob");
    const [request] = client.takeSent();
    client.receive({
      type: "history",
      re: request?.re ?? 0,
      room: "@bob",
      messages: [wireMessage(1)],
      more: false,
    });
    client.receive({ type: "renamed", uid: "bob", from: "bob", to: "bob-2" });
    expect([client.state.current, client.state.rooms.map((room) => room.name)]).toEqual([
      "@bob-2",
      ["lobby", "@bob-2"],
    ]);
  });

  test("if the timer for a retry is late, the regular tick reconnects", () => {
    const client = TestClient.inLobby();
    client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
    client.effects.length = 0;
    client.advance(2000);
    expect(client.effects.map((effect) => effect.type)).toContain("open");
  });
});

describe("checking whether a node is reachable", () => {
  const pong = (client: TestClient) => {
    for (const frame of client.takeSent())
      if (frame.type === "ping" && frame.re !== undefined)
        client.receive({ type: "pong", re: frame.re, time: 1 });
  };

  test("if only the bridge answers, the client does not show that it is connected", () => {
    const client = TestClient.inLobby();
    client.receive({ type: "no_node" });
    for (let i = 0; i < 20; i++) {
      client.advance(500);
      pong(client);
    }
    expect(client.state.connection.phase).toBe("up");
    expect(connectionState(client.state.connection)).toBe("connecting");
    client.receive({ type: "stats", node: "n2", server: "x/1", uptime_s: 1, nodes: [] });
    expect(connectionState(client.state.connection)).toBe("online");
  });

  test("a hidden tab does not check for a node", () => {
    const client = TestClient.inLobby();
    client.dispatch({ type: "visible", on: false });
    client.receive({ type: "no_node" });
    expect(only("stats", client.settle(30_000))).toEqual([]);
  });
});

test("a change of the network checks a quiet connection at once, and ends the wait for a new one", () => {
  const client = TestClient.member();
  const change = (on: boolean) => client.dispatch({ type: "network", on });
  client.receive({ type: "pong", time: 1 });
  client.advance(1000);
  expect(change(true)).toEqual([]);
  client.advance(500);
  expect([change(true), change(false)]).toMatchObject([[{ frame: { type: "ping" } }], []]);
  client.advance(2000);
  expect(connectionState(client.state.connection)).toBe("offline");
  expect(change(true)).toMatchObject([{ type: "open" }]);
});

test("a new connection inherits nothing of the old one's trouble", () => {
  const client = TestClient.member();
  const { connection } = client.state;
  const { serial } = connection;
  client.receive({ type: "fitness", state: "no_node" });
  client.receive({ type: "disconnect", reason: "shutting_down", message: "" });
  expect(client.run(reconnect)).toMatchObject([{ type: "close", serial }, { type: "open" }]);
  expect(connection).toMatchObject({
    fitness: null,
    search: null,
    hasNoNode: false,
    isServerStopping: false,
  });
  client.advance(6000);
  expect(connection).toMatchObject({ phase: "waiting", tries: 1, deadline: null });
  client.run(retryNow);
  client.connect();
  expect([connection.tries, client.run(retryNow)]).toEqual([0, []]);
});

test("after a sleep, the web app asks every five seconds until a node answers", () => {
  const client = TestClient.member();
  client.node.refuse("stats", "unavailable");
  client.now += 12_000;
  expect(only("stats", client.settle(10_000))).toHaveLength(2);
});

test("a sign-in without an answer ends the connection after 25 seconds", () => {
  const client = TestClient.member();
  client.loseConnection();
  client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
  client.takeSent();
  expect([25_000, 500].map((ms) => (client.settle(ms), client.state.connection.phase))).toEqual([
    "signing_in",
    "waiting",
  ]);
});

test("a connection that has ended stays so, whatever the browser reports", () => {
  const client = TestClient.member();
  client.receive({ type: "disconnect", reason: "banned", message: "banned" });
  client.advance(2000);
  const { serial } = client.state.connection;
  for (const type of ["connection_opened", "connection_closed", "retry_due"] as const)
    expect(client.dispatch({ type, serial })).toEqual([]);
  expect([client.dispatch({ type: "network", on: true }), connectionState(client.state.connection)]).toEqual([
    [],
    "offline",
  ]);
});
