import { expect, test } from "vitest";
import type { Restore } from "../../protocol/generated";
import { onNoSuchRoom } from "../rooms/roomNotices";
import { TestClient } from "../testClient";
import { newMessageFrame, only, ORIGIN, OWN, wireMessage } from "../testFrames";
import { onCopyLoaded } from "./storing";

const KEPT = wireMessage(1);
const FROZEN = wireMessage(2, { text: "deploys are frozen" });
const MINE = wireMessage(3, { ...OWN, text: "until Monday", reply_to: FROZEN.id });

const restoreNow = ({ now }: TestClient): Restore => ({
  backup_at: KEPT.ts,
  restored_at: now * 1000,
  had_survivor: false,
  from: 0,
  kept: { [ORIGIN]: KEPT.seq },
});
const lostTexts = ({ state }: TestClient) => state.offline.lost.messages.map(({ text }) => text);

function afterRestore(): TestClient {
  const client = TestClient.member([KEPT, FROZEN, MINE]);
  client.receive({ type: "restored", ...restoreNow(client) });
  return client;
}

test("the messages after the backup count as lost, and outlast a reload", () => {
  const client = afterRestore();
  expect(lostTexts(client)).toEqual(["deploys are frozen", "until Monday"]);
  client.advance(500);
  const stored = client.effects.findLast((effect) => effect.type === "store_copy")?.copy;
  const reloaded = TestClient.member();
  reloaded.state.offline.contactAt = 0;
  if (stored) reloaded.run(onCopyLoaded, stored);
  expect(lostTexts(reloaded)).toEqual(lostTexts(client));
});

test("a tab that was closed finds them in its copy, even if their room is lost too", () => {
  const client = TestClient.member([KEPT, FROZEN]);
  client.settle();
  client.run(onNoSuchRoom, "lobby");
  client.receive({ type: "offline_copy_changed" });
  client.advance(2000);
  const [asked] = only("offline_copy", client.takeSent());
  expect(asked?.have).toHaveLength(1);
  const page = { persist: true, rooms: [], since: {}, restore: restoreNow(client) };
  client.receive({ type: "offline_copy", re: asked?.re ?? 0, ...page });
  expect(lostTexts(client)).toEqual(["deploys are frozen"]);
});

test("only one's own are sent again, with their ids, and not as replies to lost ones", () => {
  const client = afterRestore();
  client.submitText("/lost resend", "unused");
  expect(client.outbox()).toMatchObject([
    { nonce: MINE.nonce, body: { text: "until Monday", replyTo: null } },
  ]);
  expect(lostTexts(client)).toEqual(["deploys are frozen"]);
});

test("a message that comes back, or expires, leaves the list", () => {
  const client = afterRestore();
  client.receive(newMessageFrame(3, { ...OWN, origin: "n2-after" }));
  expect(lostTexts(client)).toEqual(["deploys are frozen"]);
  client.receive({ type: "expired", before: MINE.ts });
  expect(lostTexts(client)).toEqual([]);
});

test("nobody is told if another node still had all messages", () => {
  const client = TestClient.member([KEPT]);
  client.receive({ type: "restored", ...restoreNow(client), had_survivor: true });
  expect(client.toasts()).toEqual([]);
});

test("a device that has no lost message is still told, once", () => {
  const client = TestClient.member([KEPT]);
  const notice = { type: "restored", ...restoreNow(client) } as const;
  client.receive(notice);
  expect(client.toasts()).toHaveLength(1);
  client.state.toasts = [];
  client.receive(notice);
  expect(client.toasts()).toEqual([]);
});

test("the messages of an erased person leave the list", () => {
  const client = afterRestore();
  const page = { persist: true, rooms: [], since: {}, erased: [FROZEN.uid] };
  client.node.override("offline_copy", ({ type }) => ({ type, ...page }));
  client.receive({ type: "offline_copy_changed" });
  client.settle(2000);
  expect(lostTexts(client)).toEqual(["until Monday"]);
});

const BACKUP = { type: "serves_backup", from: 0, until: MINE.ts, kept: { [ORIGIN]: KEPT.seq } } as const;
const EXPELLED = { type: "expelled", room: "lobby" } as const;

function afterNotices(...notices: (typeof BACKUP | typeof EXPELLED)[]): TestClient {
  const client = TestClient.member([KEPT, FROZEN]);
  client.settle();
  // The bridge has moved the session to the restored node.
  client.state.sessionCount++;
  for (const notice of notices) client.receive(notice);
  return client;
}

test("while a node serves a backup, later messages are listed until another node brings them", () => {
  const client = afterNotices(BACKUP);
  expect(client.state.offline.lost).toMatchObject({ isProvisional: true, messages: [{ id: FROZEN.id }] });
  const page = { persist: true, rooms: [], since: { [ORIGIN]: FROZEN.seq } };
  client.node.override("offline_copy", ({ type }) => ({ type, ...page }));
  client.receive({ type: "offline_copy_changed" });
  client.settle(2000);
  expect(client.state.offline.lost).toMatchObject({ isProvisional: false, messages: [] });
});

test("a room that the backup lacks stays listed, but not one from which the user is removed later", () => {
  const client = afterNotices(EXPELLED, BACKUP);
  client.run(onNoSuchRoom, "lobby");
  expect(lostTexts(client)).toEqual(["deploys are frozen"]);
  expect(lostTexts(afterNotices(BACKUP, EXPELLED, BACKUP))).toEqual([]);
});

test("a repeated notice brings no dismissed message back", () => {
  const client = afterNotices(BACKUP);
  client.submitText("/lost dismiss", "unused");
  client.receive(BACKUP);
  expect(lostTexts(client)).toEqual([]);
});
