/** Tests what the offline copy keeps, and when it leaves the device. */
import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import type { CopyScope } from "../../protocol/generated";
import { Directory } from "../model/directory";
import type { RoomCopy } from "../model/offlineCopy";
import { TestClient } from "../testClient";
import { onCopyLoaded } from "./storing";
import { MY_UID, newMessageFrame, ORIGIN, wireMessage, wireMessages } from "../testFrames";

const DAY_MS = 86_400_000;
const RUNBOOK = wireMessage(1, { text: "runbook", reactions: { "📌": ["bob"] } });
const DELETION = {
  type: "message_update",
  room: "lobby",
  id: RUNBOOK.id,
  ts: 9000,
  origin: ORIGIN,
  seq: 9,
  deleted: true,
} as ServerFrame;

const lobby = (more: Partial<CopyScope> = {}): RoomCopy => ({
  room: "lobby",
  reset: { key: "k", from: 0, saved: [], ...more },
  messages: [RUNBOOK, wireMessage(2)],
});

function connected(persist = true): TestClient {
  const client = new TestClient();
  client.node.override("offline_copy", ({ type }) => ({ type, persist, since: {}, rooms: [lobby()] }));
  client.startAsMember();
  client.advance(1500);
  return client;
}

function restarted(room: RoomCopy, daysLater: number, uid = MY_UID): TestClient {
  const client = new TestClient();
  const contactAt = client.now;
  client.now += daysLater * DAY_MS;
  client.start({ name: "mia", uid, token: "token", member: "mia", current: "lobby" });
  client.run(onCopyLoaded, {
    uid: MY_UID,
    since: {},
    directory: Directory.empty(),
    rooms: [room],
    contactAt,
  });
  client.advance(2000);
  return client;
}

/** Returns the texts that the browser is last told to store; null for a deletion. */
function stored(client: TestClient): unknown {
  client.advance(500);
  const copy = client.effects.findLast((effect) => effect.type === "store_copy")?.copy;
  return copy && copy.rooms.flatMap(({ messages }) => messages.map(({ text }) => text));
}

test("new messages push old ones out, but not a pin", () => {
  const client = connected();
  client.answer();
  for (let n = 3; n <= 500; n++) client.receive(newMessageFrame(n));
  expect(stored(client)).toEqual(["runbook", ...wireMessages(451, 500).map(({ text }) => text)]);
});

test("a deletion that overtakes the node's answer still counts", () => {
  const client = connected();
  client.receive(DELETION);
  client.answer();
  expect(stored(client)).toEqual(["m2"]);
});

test("without the node's permission the copy stays in memory", () => {
  const client = connected(false);
  client.answer();
  expect([stored(client), client.state.offline.copy.pins("lobby")]).toEqual([undefined, [RUNBOOK]]);
});

test("a ban deletes the copy", () => {
  const client = connected();
  client.answer();
  client.receive({ type: "disconnect", reason: "banned", message: "banned" });
  expect(stored(client)).toBeNull();
});

test("the copy is shown after 29 days, and deleted after 31 or for another user", () => {
  expect(restarted(lobby(), 29).texts()).toEqual(["runbook", "m2"]);
  for (const client of [restarted(lobby(), 31), restarted(lobby(), 0, "other")])
    expect([client.texts(), stored(client)]).toEqual([[], null]);
});

test("retention applies without a connection", () => {
  const client = restarted(lobby({ retention: 7 }), 8);
  expect([client.texts(), stored(client)]).toEqual([[], []]);
});

test("a node that refuses to check the copy ends it", () => {
  const client = restarted(lobby(), 1);
  client.loseConnection();
  client.node.isMember = true;
  client.node.refuse("offline_copy", "forbidden");
  client.connect();
  client.settle();
  expect(client.state.offline.copy.rooms.size).toBe(0);
});
