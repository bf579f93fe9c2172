import { describe, expect, test } from "vitest";
import type { ServerFrame } from "../protocol/frames";
import { DEFAULT_LIMITS } from "../protocol/limits";
import { requestOlder } from "./messages/history";
import { setOverlay } from "./panels/ui";
import { openRoom } from "./rooms/rooms";
import { TestClient } from "./testClient";
import {
  BOB,
  errorFrame,
  newMessageFrame,
  notifyFrame,
  only,
  ORIGIN,
  roomFrame,
  sessionFrame,
  updateFrame,
  wireMessage,
  wireMessages,
} from "./testFrames";
import { loadThread, openThread } from "./threads/threads";

const GONE = { room: "gone", user: "bob", uid: "bob", total: 1, on: true };

test.each<ServerFrame>([
  { ...GONE, type: "user_join", user: BOB },
  { ...GONE, type: "user_leave", reason: "leave" },
  { ...GONE, type: "user_list_update" },
  { ...GONE, type: "typing" },
  { ...GONE, type: "away" },
  { ...GONE, type: "read", since: {} },
  { ...GONE, type: "gap", since: {} },
  { ...GONE, type: "topic", topic: "", ts: 1, origin: ORIGIN, seq: 1 },
  { ...GONE, type: "expelled", now: "&gone" },
  newMessageFrame(1, GONE),
  updateFrame(1, "bob.1", GONE),
  roomFrame(99, [], GONE),
  errorFrame("not_in_room"),
  errorFrame("forbidden", { re: 99 }),
])("a late $type from a room that the user has left does nothing", (frame) => {
  const client = TestClient.member();
  expect([client.receive(frame), client.roomNames(), client.toasts()]).toEqual([[], ["lobby"], []]);
});

test.each<[ServerFrame, object]>([
  [
    {
      type: "connect",
      protocol: 1,
      server: "chat/0.8.0",
      node: "n2",
      time: 1,
      limits: { ...DEFAULT_LIMITS, text: 9 },
      access: "closed",
    },
    { limits: { text: 9 }, connection: { node: "n2", isChatClosed: true } },
  ],
  [{ type: "stats", node: "n2", server: "", uptime_s: 1, nodes: [] }, { connection: { node: "n2" } }],
  [{ type: "fitness", state: "no_node" }, { connection: { hasNoNode: true } }],
  [{ type: "saved_changed" }, { attention: { savedChanges: 1 } }],
  [{ type: "threads_changed" }, { attention: { threadChanges: 1, isAskingThreads: true } }],
  [
    { type: "topic", room: "lobby", topic: "tea", user: "bob", ts: 1, origin: ORIGIN, seq: 1 },
    { rooms: [{ topic: "tea" }] },
  ],
  [updateFrame(1, "bob.1", { reactions: {} }), { rooms: [{ pinChanges: 1 }] }],
  [{ type: "expired", before: 7 }, { rooms: [{ expiredBefore: 7 }] }],
  [errorFrame("forbidden"), { toasts: [{ tone: "warn" }] }],
  [
    { type: "invited", room: "&leads", by: "bob", manager: true },
    { rooms: [{ name: "lobby" }], toasts: [{ tone: "info" }] },
  ],
  [notifyFrame({ kinds: ["mail"] }), { alerts: { kinds: ["mail"] } }],
])("the state follows a notice (%#)", (frame, state) => {
  const client = TestClient.member();
  client.receive(frame);
  expect(client.state).toMatchObject(state);
});

test("a reminder to sign on lasts until the next sign-in", () => {
  const client = TestClient.member();
  client.receive({ type: "sign_on_due", until: 7 });
  client.receive(sessionFrame(undefined));
  expect(client.state.signOnDue).toBe(7);
  client.loseConnection();
  client.connect();
  expect(client.state.signOnDue).toBeNull();
});

test.each([
  ["device", "none"],
  ["settings", "settings"],
] as const)("another device's sign-in turns the dialog %s into %s", (kind, after) => {
  const client = TestClient.member();
  client.run(setOverlay, { kind });
  client.receive({ type: "signed_in", device: "", address: "192.0.2.1" });
  expect(client.state.overlay.kind).toBe(after);
});

describe.each([
  ["ops", "join"],
  ["@bob", "history"],
] as const)("opening %s", (room, type) => {
  function opening(): TestClient {
    const client = TestClient.member();
    client.node.messages = [wireMessage(1, { room })];
    client.run(openRoom, room);
    expect(client.room().phase).toBe("loading");
    return client;
  }

  test("is repeated after the pause that the node asks for", () => {
    const client = opening();
    client.node.refuse(type, "rate_limited", { retry_after_ms: 2000 });
    expect([only(type, client.settle(1500)).length, client.room().phase]).toEqual([1, "none"]);
    client.node.restore();
    expect([only(type, client.settle()).length, client.room().phase, client.toasts()]).toEqual([
      1,
      "open",
      [],
    ]);
  });

  test("is repeated if no answer comes", () => {
    const client = opening();
    client.answer(client.takeSent(), [type]);
    client.settle(20_000);
    expect([client.room().phase, client.toasts(), client.state.pendingRequests]).toEqual(["open", [], {}]);
  });

  test("keeps a message that overtakes the answer", () => {
    const client = opening();
    client.receive(newMessageFrame(2, { room }));
    client.answer();
    expect([client.room().timeline.length, client.room().history.deferred]).toEqual([2, []]);
  });

  test("ends with a refusal", () => {
    const client = opening();
    client.node.refuse(type, "forbidden");
    client.answer(only(type, client.takeSent()));
    expect([client.roomNames(), client.toasts()]).toEqual([["lobby"], ["forbidden"]]);
  });
});

test.each([
  [undefined, []],
  ["rate_limited", []],
  ["forbidden", ["forbidden"]],
] as const)("a request for older messages that ends with %s is not repeated", (code, toasts) => {
  const client = TestClient.member(wireMessages(1, 30));
  client.run(requestOlder, client.lobby);
  const re = client.takeSent()[0]?.re ?? 0;
  if (code) client.receive(errorFrame(code, { re }));
  expect([client.toasts(), client.settle(10_000), client.lobby.phase]).toEqual([toasts, [], "open"]);
});

test.each<ServerFrame>([
  { type: "expelled", room: "&leads" },
  { type: "disconnect", reason: "banned", message: "banned" },
])("$type drops a private room's messages, search results, unread threads and offline copy", (frame) => {
  const secret = { room: "&leads", text: "secret" };
  const client = TestClient.member([wireMessage(1), wireMessage(2, secret)], { current: "&leads" });
  const { state } = client;
  client.post(3, secret);
  client.run(openThread, "bob.2");
  state.search.results = [...client.node.messages];
  client.receive({
    type: "thread_state",
    ...secret,
    id: "bob.3",
    from: "bob",
    replies: 1,
    last: 1,
    following: true,
    unread: 1,
  });
  client.receive(frame);
  expect(JSON.stringify([state, [...state.offline.copy.rooms]])).not.toContain("secret");
  // A ban takes the public rooms too.
  const kept = frame.type === "expelled" ? ["m1"] : [];
  expect([client.texts(), state.search.results.length, state.lossCount > 0]).toEqual([
    kept,
    kept.length,
    true,
  ]);
});

test("a changed history reloads the shown room and its thread, and unloads the others", () => {
  const client = TestClient.member([
    wireMessage(1),
    wireMessage(2, { reply_to: "bob.1" }),
    wireMessage(3, { room: "ops" }),
  ]);
  client.run(openThread, "bob.1");
  client.run(loadThread);
  client.answer();
  client.node.messages.splice(1, 1);
  client.receive({ type: "history_changed" });
  expect(only("unread", client.answer())).toMatchObject([{ room: "lobby" }]);
  expect([client.texts(), client.state.thread?.timeline.length, client.lobby.pinChanges]).toEqual([
    ["m1"],
    1,
    1,
  ]);
  expect([client.room("ops").phase, client.room("ops").timeline.length]).toEqual(["none", 0]);
});
