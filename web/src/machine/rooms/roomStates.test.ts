import { expect, test } from "vitest";
import { changeDraft } from "../messages/composer";
import { isArchived, presentName } from "../model/roomStates";
import { onTabChange } from "../session/tabSync";
import { onNoSuchRoom } from "./roomNotices";
import { openRoom, sortedRooms } from "./rooms";
import { lookForRoom } from "./unknownRooms";
import { entry, errorFrame, only, ORIGIN, wireMessage, MY_UID, notifyFrame } from "../testFrames";
import { TestClient } from "../testClient";
import { addToOutbox, discardEntry } from "../messages/outbox";
import { openThread } from "../threads/threads";
import type { ServerFrame } from "../../protocol/frames";

const RENAMED = { type: "room_state" as const, room: "design", former: ["desgin"], archived: false };

function inDesgin(): TestClient {
  const client = new TestClient();
  client.node.messages = [wireMessage(1, { room: "desgin" })];
  client.startAsMember({ rooms: ["lobby", "desgin"], current: "desgin" });
  return client;
}

test("a renamed room keeps its messages, its draft and what is unsent, and is joined from its position", () => {
  const client = inDesgin();
  const room = client.room("desgin");
  client.submitText("on its way", "n1");
  client.run(changeDraft, "half a thought");
  client.takeSent();
  client.receive(RENAMED);
  client.receive({ type: "expelled", room: "desgin", now: "design" });
  expect(only("join", client.takeSent())).toMatchObject([{ room: "design", since: { [ORIGIN]: 1 } }]);
  expect(client.room("design")).toBe(room);
  expect([client.state.current, client.state.drafts.get("design")]).toEqual(["design", "half a thought"]);
  expect(client.outbox()).toMatchObject([{ room: "design" }]);
  expect(client.state.toasts.map(({ text }) => text)).toEqual(["#desgin is named #design now."]);
});

test("neither a late count nor another tab opens a room under its former name again", () => {
  const client = inDesgin();
  client.node.counts = [entry("desgin")];
  client.receive(RENAMED);
  client.receive({ type: "unread_changed" });
  client.run(onTabChange, { kind: "rooms", rooms: ["lobby", "desgin"] });
  client.answer();
  expect(client.roomNames()).toEqual(["lobby", "design"]);
});

test("a room that a message names is looked up once, and its link leads to the present name", () => {
  const client = new TestClient();
  client.startAsMember();
  client.node.override("unread", ({ type }) => ({ type, rooms: [entry("design")], since: {} }));
  client.run(lookForRoom, "desgin");
  client.run(lookForRoom, "desgin");
  expect(only("unread", client.answer())).toHaveLength(1);
  expect(presentName(client.state, "desgin")).toBe("design");
});

test("an archived room closes when the user goes elsewhere, and comes back with its draft", () => {
  const client = inDesgin();
  client.run(changeDraft, "half a thought");
  client.receive({ type: "room_state", room: "desgin", former: [], archived: true });
  expect(client.effects).toContainEqual({ type: "save_value", key: "rooms", value: '["lobby"]' });
  client.run(openRoom, "lobby");
  client.answer();
  expect(client.roomNames()).toEqual(["lobby"]);
  client.node.counts = [entry("desgin")];
  client.receive({ type: "unread_changed" });
  client.answer();
  expect(isArchived(client.state, "desgin")).toBe(false);
  expect(client.room("desgin").draft.text).toBe("half a thought");
});

test("an external member begins in their room, without a word about the lobby", () => {
  const client = new TestClient();
  client.node.counts = [entry("design")];
  client.node.override("join", ({ room }) => (room === "lobby" ? errorFrame("no_such_room") : undefined));
  client.startAsMember();
  expect([client.state.current, client.roomNames()]).toEqual(["design", ["design"]]);
  expect(client.state.toasts).toEqual([]);
});

test.each(["desgin", "lobby"])(
  "no other room takes the place of %s if it is lost during an outage",
  (room) => {
    const client = new TestClient();
    client.node.counts = [entry("ops")];
    client.startAsMember({ rooms: [room, "ops"], current: room });
    client.run(changeDraft, "half a secret");
    client.run(onNoSuchRoom, room);
    expect([client.state.current, client.state.lists.unsent]).toEqual(["", [`${room} half a secret`]]);
    expect(client.state.toasts).toMatchObject([{ text: expect.stringContaining("is kept") }]);
  },
);

test.each([
  ["/rename desgin design", { change: { action: "rename_room", room: "desgin", name: "design" } }],
  ["/room rename", { kind: "rename_room", room: "desgin" }],
  ["/room archived", { kind: "archived_rooms" }],
  ["/invite external", { change: { action: "invite_external", rooms: ["desgin"] } }],
  ["/external cleo off", { change: { action: "set_role", user: "cleo", role: "member" } }],
])("%s opens its dialog", (line, overlay) => {
  const client = inDesgin();
  client.state.rank = "owner";
  client.submitText(line, "n1");
  expect(client.state.overlay).toMatchObject(overlay);
});

test("a new name takes along the room's thread and level, and leaves other rooms alone", () => {
  const client = inDesgin();
  const { state } = client;
  client.receive(notifyFrame({ levels: { desgin: "all" } }));
  client.run(openThread, "bob.1");
  client.run(changeDraft, "reply", true);
  client.run(changeDraft, "new");
  state.drafts.set("lobby", "other").set("design", "old");
  for (const room of ["lobby", "desgin"])
    client.run(addToOutbox, room, room, { kind: "delete", id: "bob.1" });
  expect(client.receive(RENAMED).filter(({ type }) => type === "save_outbox_entry")).toMatchObject([
    { entry: { nonce: "desgin", room: "design" } },
  ]);
  expect([
    state.thread?.name,
    client.saved["current"],
    client.room().draft.text,
    only("notify", client.takeSent()).length,
  ]).toEqual(["design", "design", "old\nnew", 1]);
  expect(Object.fromEntries(state.drafts)).toMatchObject({ lobby: "other", "design bob.1": "reply" });
});

test("a closed room's draft follows its new name, and its former name leaves the list", () => {
  const client = TestClient.member([], { drafts: new Map([["desgin", "half"]]) });
  client.listRooms([{ room: "desgin" }, { room: "tea" }]);
  client.receive(RENAMED);
  expect([client.state.drafts.get("design"), client.state.otherRooms, client.toasts()]).toMatchObject([
    "half",
    [{ name: "tea" }],
    [],
  ]);
});

test.each<ServerFrame>([
  { type: "room_state", room: "desgin", former: [], archived: true },
  { type: "member_changed", room: "desgin", user: { name: "mia", uid: MY_UID }, member: false },
])("$type closes a room only when it has no unsent message", (frame) => {
  const client = inDesgin();
  client.submitText("hi", "n1");
  client.run(openRoom, "lobby");
  client.receive(frame);
  expect([sortedRooms(client.state).length, client.saved["rooms"]]).toEqual([2, '["lobby","desgin"]']);
  client.run(discardEntry, "n1");
  client.receive(frame);
  expect([client.roomNames(), only("leave", client.takeSent()).length]).toEqual([["lobby"], 1]);
});
