import { expect, test } from "vitest";
import { acknowledgeUrgent, addToOutbox } from "../messages/outbox";
import { leaveRoom, openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { requestThreads } from "../threads/threads";
import { BOB, entry, LENA, only, roomFrame, wireMessage } from "../testFrames";

const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, n) => prefix + n);

/** Returns a client that has lost its connection. */
function cutOff(rooms = names("room", 15)): TestClient {
  const client = TestClient.member([], { current: "lobby", rooms: ["lobby", ...rooms] });
  client.loseConnection();
  return client;
}

/** Returns a new device of a member. Each conversation is more recent than the one before it. */
function withConversations(rooms: number, conversations: number): [TestClient, string[]] {
  const client = new TestClient();
  client.node.counts = [
    ...names("&group", conversations).map((name, last) => entry(name, { people: [BOB, LENA], last })),
    ...names("room", rooms).map((name) => entry(name)),
  ];
  client.node.override("unsubscribe", () => ({ type: "ok" }));
  return [client, only("join", client.startAsMember({ notify: "on" })).map(({ room }) => room)];
}

test("after a reconnect, all else waits until the user's writes are confirmed", () => {
  const client = cutOff();
  client.submitText("the database is back", "n1");
  client.run(addToOutbox, "room7", "n2", { kind: "send", text: "here too", replyTo: null });
  client.run(acknowledgeUrgent, { room: "room3", id: "bob.1" }, "n3");
  expect(client.connect("acknowledge").map(({ type }) => type)).toEqual([
    "join",
    "send",
    "join",
    "send",
    "acknowledge",
  ]);
});

test("the other requests go two at a time, until all rooms are joined", () => {
  const client = cutOff();
  const inFlight = client.signIn();
  for (let request; (request = inFlight.shift()); inFlight.push(...client.takeSent())) {
    expect(inFlight.length).toBeLessThan(2);
    for (const frame of client.node.handle(request)) client.receive(frame);
  }
  expect([...client.node.rooms.values()].filter(({ isJoined }) => isJoined)).toHaveLength(16);
});

test("the open room's reply counts take the next free place, ahead of the rest of a start", () => {
  const client = cutOff();
  for (const request of client.signIn())
    for (const frame of client.node.handle(request)) client.receive(frame);
  const inFlight = client.takeSent();
  client.run(requestThreads, "lobby", ["bob.1"]);
  expect(client.takeSent()).toEqual([]);
  expect(client.answer(inFlight)[inFlight.length]).toMatchObject({ type: "threads", ids: ["bob.1"] });
});

test("a direct message that arrives while its conversation waits hides no missed one", () => {
  const client = TestClient.member([wireMessage(1, { room: "@bob" })], { current: "@bob" });
  client.run(openRoom, "lobby");
  client.loseConnection();
  client.node.store(wireMessage(2, { room: "@bob" }));
  const first = client.signIn();
  client.post(3, { room: "@bob" });
  client.answer(first);
  expect([...client.room("@bob").timeline].map(({ id }) => id)).toEqual(["bob.1", "bob.2", "bob.3"]);
});

test("a missed message that the short read marker covers is not unread", () => {
  const client = cutOff(["ops"]);
  const fields = { room: "ops", read: { retired: 2 ** 37 } };
  client.node.override("join", ({ room }) =>
    room === "ops" ? roomFrame(0, [wireMessage(1, { room })], fields) : undefined,
  );
  client.connect();
  expect([client.room("ops").timeline.length, client.room("ops").unread]).toEqual([1, 0]);
});

test("with 2,000 conversations, the web app joins all rooms and then the most recent conversations", () => {
  const [client, joined] = withConversations(15, 2000);
  expect(joined).toEqual(["lobby", ...names("room", 15), ...names("&group", 2000).slice(-184).reverse()]);
  client.run(openRoom, "&group0");
  client.answer();
  expect(client.room().phase).toBe("open");
});

test.each(["mentioned", "called"] as const)("a quiet conversation notifies by %s", (type) => {
  const [client] = withConversations(1, 230);
  const effects = client.receive({ type, message: wireMessage(1, { room: "&group0" }) });
  expect([effects.filter(({ type }) => type === "notify").length, client.room("&group0").unread]).toEqual([
    1, 1,
  ]);
});

test("a joined conversation ignores the notice for the user's other sessions", () => {
  const [client] = withConversations(1, 230);
  expect(client.receive({ type: "called", message: wireMessage(1, { room: "&group229" }) })).toEqual([]);
});

test("a quiet conversation can be closed", () => {
  const [client] = withConversations(1, 230);
  client.run(leaveRoom, "&group0");
  expect(client.takeSent().slice(1, 3)).toMatchObject([{ type: "join" }, { type: "leave" }]);
});

test("a full session gives up its quietest conversation for the one that the user opens", () => {
  const [client, joined] = withConversations(195, 30);
  expect(joined).toHaveLength(200);
  client.run(openRoom, "&group0");
  expect(client.takeSent()).toMatchObject([
    { type: "unsubscribe", room: "&group26" },
    { type: "join", room: "&group0" },
  ]);
});

test("a room stays in the list if the node has no place for it", () => {
  const [client] = withConversations(205, 0);
  client.node.refuse("unsubscribe", "rate_limited");
  client.node.override("join", ({ room }) =>
    room === "room204" ? { type: "error", code: "forbidden", message: "full" } : undefined,
  );
  client.run(openRoom, "room204");
  client.answer();
  expect([client.roomNames().length, client.toasts()]).toEqual([206, ["full"]]);
});
