import { expect, test } from "vitest";
import { fillRoom } from "../messages/history";
import type { ServerFrame } from "../../protocol/frames";
import type { StoredCopy } from "../model/offlineCopy";
import { PIN } from "../model/reactionSigns";
import { isDirect } from "../model/room";
import { findOrAddRoom } from "../model/state";
import { leaveRoom, openRoom } from "../rooms/rooms";
import { onTabChange } from "../session/tabSync";
import { TestClient } from "../testClient";
import {
  BOB,
  errorFrame,
  MY_UID,
  newMessageFrame,
  only,
  ORIGIN,
  updateFrame,
  wireMessage,
  wireMessages,
  sessionFrame,
} from "../testFrames";
import { describeStoring, onCopyLoaded, onCopyStored, setCopyWanted } from "./storing";
import { onScrolled } from "../attention/unread";

const PINNED = { reactions: { [PIN]: ["bob"] } };
const RESET = { key: "k", from: 0, saved: [] };

const syncs = (client: TestClient, ms = 1000) => only("offline_copy", client.settle(ms));
const copied = ({ state }: TestClient, room = "lobby") =>
  state.offline.copy.newest(room).map(({ text }) => text);

/** Returns the seconds in which the browser is told to store the copy. */
function storesWithin(client: TestClient, seconds: number): number[] {
  return Array.from({ length: seconds }, (_, at) => at + 1).filter(() => {
    client.answer();
    client.advance(1000);
    return client.effects.some((effect) => effect.type === "store_copy" && effect.copy);
  });
}

test.each<[ServerFrame, number]>([
  [{ type: "offline_copy_changed" }, 1],
  [{ type: "saved_changed" }, 1],
  [updateFrame(2, "bob.0", PINNED), 1],
  [updateFrame(2, "bob.1", PINNED), 0],
  [updateFrame(2, "bob.0", { text: "new" }), 0],
  [newMessageFrame(2), 0],
  [updateFrame(2, "bob.0", { ...PINNED, room: "gone" }), 0],
])("the web app asks only for what a live frame does not tell (%#)", (frame, count) => {
  const client = TestClient.member([wireMessage(1)]);
  client.receive(frame);
  expect(syncs(client)).toMatchObject(Array(count).fill({ have: ["lobby"], since: { [ORIGIN]: 1 } }));
});

test("the last messages are stored as soon as the connection ends", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.receive(newMessageFrame(2));
  const effects = client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
  expect(effects.map(({ type }) => type)).toContain("store_copy");
});

test("the copy follows the user's rooms", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.post(2, { room: "ops" });
  client.run(openRoom, "ops");
  client.run(leaveRoom, "lobby");
  client.settle();
  expect([copied(client), copied(client, "ops"), client.state.offline.copy.since]).toEqual([
    [],
    ["m2"],
    { [ORIGIN]: 2 },
  ]);
});

test("of more than 200 rooms, conversations are left out first, but no favourites", () => {
  const client = TestClient.member();
  for (const name of ["@bob", "@lena", ...Array.from({ length: 198 }, (_, n) => `room${n}`)])
    Object.assign(findOrAddRoom(client.state, name), { joined: true, isSubscribed: true });
  client.state.lists.favourites = ["@lena"];
  const rooms = syncs(client, 2000)[0]?.rooms;
  expect([rooms?.length, rooms?.filter(isDirect)]).toEqual([200, ["@lena"]]);
});

test("a room that spans two pages changes only with the second, and a failure is retried later", () => {
  const client = TestClient.member([wireMessage(1)]);
  const page = { type: "offline_copy", persist: true, since: {} } as const;
  let second: ServerFrame = errorFrame("rate_limited");
  client.node.override("offline_copy", ({ after }) =>
    after
      ? second
      : { ...page, rooms: [{ room: "lobby", reset: RESET, messages: [wireMessage(2)] }], next: "2" },
  );
  client.receive({ type: "saved_changed" });
  expect([syncs(client, 16_000).length, copied(client)]).toEqual([2, ["m1"]]);
  second = { ...page, rooms: [{ room: "lobby", messages: [wireMessage(3)] }] };
  expect([syncs(client).length, copied(client)]).toEqual([2, ["m2", "m3"]]);
});

test("saved messages stay beyond the newest ones, and those of other rooms are checked every five minutes", () => {
  const client = TestClient.member();
  const saved = [1, 2, 99].map((n) => ({ id: `bob.${n}`, saved_at: n }));
  client.node.override("offline_copy", ({ type }) => ({
    type,
    persist: true,
    since: {},
    rooms: [{ room: "far", reset: { ...RESET, saved }, messages: wireMessages(1, 60) }],
  }));
  client.receive({ type: "saved_changed" });
  expect(syncs(client, 302_000)).toHaveLength(2);
  expect([
    copied(client, "far").length,
    client.state.offline.copy.saved().map(({ message }) => message.text),
  ]).toEqual([50, ["m2", "m1"]]);
});

test.each<[string, (client: TestClient) => unknown, number[]]>([
  ["no change", () => undefined, [60]],
  ["a new message", (client) => client.post(2), [5]],
  ["an edit", (client) => client.receive(updateFrame(2, "bob.1", { text: "new" })), [1]],
  ["a reaction", (client) => client.receive(updateFrame(2, "bob.1", { reactions: { "👍": ["bob"] } })), [5]],
  ["a pin", (client) => client.receive(updateFrame(2, "bob.1", PINNED)), [1]],
  ["a failure", (client) => [client.run(onCopyStored, false), client.post(2)], [60]],
  ["turning it off", (client) => client.run(setCopyWanted, false), []],
  ["the use of another tab", (client) => client.run(onTabChange, { kind: "active_tab", tab: "B" }), []],
  ["turning it on", (client) => client.run(setCopyWanted, true), [2]],
])("the seconds in which the copy is stored after %s", (_, act, seconds) => {
  const client = TestClient.member([wireMessage(1)]);
  act(client);
  expect(storesWithin(client, 60)).toEqual(seconds);
});

test.each<ServerFrame>([
  errorFrame("forbidden"),
  { type: "offline_copy", persist: false, since: {}, rooms: [] },
])("the node can have the stored copy deleted by $type", (answer) => {
  const client = TestClient.member();
  client.receive({ type: "saved_changed" });
  client.advance(1000);
  expect(client.receive({ ...answer, re: client.takeSent()[0]?.re } as ServerFrame)).toContainEqual({
    type: "store_copy",
    copy: null,
  });
  expect(client.state.offline.isAllowed).toBe(false);
});

test("in an outage, the copy adds older messages, until the node is back or 30 days have passed", () => {
  const client = TestClient.member(wireMessages(1, 30));
  const shown = () => [client.texts().length, client.lobby.isCopy, client.lobby.history.hasOlder];
  client.receive({ type: "no_node" });
  client.advance(1000);
  expect(shown()).toEqual([20, false, true]);
  client.advance(500);
  expect(shown()).toEqual([30, true, false]);
  client.node.override("stats", () => ({ type: "stats", node: "n1", server: "", uptime_s: 1, nodes: [] }));
  client.answer();
  expect(shown()).toEqual([20, false, true]);
  client.loseConnection();
  client.advance(31 * 86_400_000, 86_400_000);
  expect([client.texts(), copied(client), client.state.offline.contactAt]).toEqual([[], [], 0]);
});

test("the next visit has the people and the position of the stored copy", () => {
  const before = TestClient.member([wireMessage(1)]);
  before.settle(59_000);
  before.advance(1000);
  const stored = before.effects.find((effect) => effect.type === "store_copy")?.copy as StoredCopy;
  expect(before.now - stored.contactAt).toBeLessThan(5000);
  const client = new TestClient();
  client.start({ name: "mia", uid: MY_UID, token: "token", current: "lobby" });
  client.run(onCopyLoaded, stored);
  client.advance(1500);
  expect([client.state.directory.byName("bob"), client.state.offline.copy.since]).toEqual([
    BOB,
    { [ORIGIN]: 1 },
  ]);
  expect(client.run(setCopyWanted, false)).toContainEqual({ type: "store_copy", copy: null });
});

test("the settings say why there is no stored copy", () => {
  const { state } = TestClient.member();
  expect(
    [{ contactAt: 0 }, { isAllowed: false }, { hasFailed: true }].map((fields) =>
      describeStoring({ ...state, offline: { ...state.offline, ...fields } }),
    ),
  ).toMatchInlineSnapshot(`
    [
      "This device has no offline copy yet.",
      "The owner has turned offline copies off for the team.",
      "The offline copy cannot be stored, because the browser's storage is full or blocked.",
    ]
  `);
});

test.each<[string, (client: TestClient) => unknown]>([
  ["the session has moved", (client) => client.receive(sessionFrame(undefined))],
  ["the user has changed", (client) => client.receive({ ...sessionFrame(undefined), uid: "other" })],
])("an answer is not used if %s meanwhile", (_, act) => {
  const client = TestClient.member();
  client.node.messages = [wireMessage(1)];
  client.receive({ type: "saved_changed" });
  client.advance(1000);
  act(client);
  client.answer();
  expect(copied(client)).toEqual([]);
});

test.each([
  [30, false],
  [20, true],
])(
  "in an outage, a room of %i messages whose reader is at the end: %s, needs no copy",
  (count, following) => {
    const client = TestClient.member(wireMessages(1, count));
    client.run(onScrolled, "lobby", following);
    client.loseConnection();
    client.advance(2000);
    client.run(openRoom, "uncopied");
    expect(client.state.rooms.map(({ isCopy }) => isCopy)).toEqual([false, false]);
  },
);

test("a copy that ends before the loaded messages is not shown above them", () => {
  const client = TestClient.member(wireMessages(1, 30));
  client.run(fillRoom, client.lobby, wireMessages(100, 119), true);
  const loaded = client.texts();
  client.receive({ type: "no_node" });
  client.advance(2000);
  expect(client.texts()).toEqual(loaded);
});
