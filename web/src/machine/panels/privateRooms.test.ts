/**
 * Tests what happens when somebody adds the user to a private room, or removes them from it, and when a room gets
 * another name.
 */
import { describe, expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import type { MemberInfo } from "../../protocol/generated";
import { changeDraft } from "../messages/composer";
import { editLastMessage } from "../messages/editing";
import { conversationPartners } from "../people/knownPeople";
import { mentionedNonMembers } from "../people/mentionedNonMembers";
import { onNotifyPermission } from "../attention/notifications";
import { isOnlyManager } from "../people/personActions";
import { openCreatedRoom } from "./privateRooms";
import { leaveRoom, openRoom } from "../rooms/rooms";
import { signOut } from "../session/session";
import { currentRoom, findRoom, type Room } from "../model/state";
import { TestClient } from "../testClient";
import { setOverlay } from "./ui";
import { onScrolled } from "../attention/unread";
import { MY_UID, newMessageFrame, ORIGIN, roomFrame, wireMessage, wireMessages, only } from "../testFrames";

const LEADS = "&leads";

/** Returns a client that is in the lobby, and was added to `&leads`, which contains two messages. */
function addedClient(): TestClient {
  const client = TestClient.inLobby();
  client.node.room(LEADS).membership = "member";
  for (const n of [1, 2]) client.post(n, { room: LEADS });
  client.receive({ type: "invited", room: LEADS, by: "alice" });
  expect(only("join", client.answer())).toMatchObject([{ room: LEADS }]);
  return client;
}

const membersFrame = (...members: { name: string; uid: string; manager?: boolean }[]): ServerFrame => ({
  type: "user_list_update",
  room: LEADS,
  total: 1,
  users: [{ name: "mia", uid: MY_UID }],
  members,
});

describe("somebody who is added to a private room", () => {
  test("the room appears in the list with its unread messages, and the user stays where they are", () => {
    const client = addedClient();
    expect(client.state.current).toBe("lobby");
    expect(client.toasts()).toMatchInlineSnapshot(`
      [
        "alice added you to &leads.",
      ]
    `);
    expect(findRoom(client.state, LEADS)).toMatchObject({ joined: true, phase: "open", unread: 2 });
  });

  test("a hidden tab shows a notification", () => {
    const client = TestClient.inLobby();
    client.run(onNotifyPermission, "on");
    client.dispatch({ type: "visible", on: false });
    const effects = client.receive({ type: "invited", room: LEADS, by: "alice" });
    expect(effects).toContainEqual(
      expect.objectContaining({ type: "notify", room: LEADS, title: "alice added you to &leads." }),
    );
  });
});

describe("a private room that the user loses", () => {
  test("its messages and mentions go, and the user is told and keeps what they had not sent", () => {
    const client = addedClient();
    client.run(openRoom, LEADS);
    client.submitText("never sent", "n1");
    client.run(changeDraft, "half a thought");
    client.receive(newMessageFrame(3, { room: LEADS, text: "@mia" }));
    const effects = client.receive({ type: "expelled", room: LEADS });
    expect(client.roomNames()).toEqual(["lobby"]);
    // No other room opens. Otherwise the text that the user is typing could end up in the wrong room.
    expect(client.state.current).toBe("");
    expect(client.toasts().at(-1)).toMatchInlineSnapshot(
      `"You are not in &leads any more. What you had not sent there is kept."`,
    );
    const unsent = ["&leads never sent", "&leads half a thought"];
    expect(client.state.lists.unsent).toEqual(unsent);
    expect(effects).toContainEqual({ type: "save_value", key: "unsent", value: JSON.stringify(unsent) });
    expect(effects).toContainEqual({ type: "save_draft", room: LEADS, text: "" });
    expect(effects).toContainEqual({ type: "delete_outbox_entry", nonce: "n1" });
    expect(client.outbox()).toEqual([]);
  });

  test("an edit that was not finished is kept, beside the text that was in the composer before", () => {
    const client = addedClient();
    client.run(openRoom, LEADS);
    client.receive(newMessageFrame(3, { room: LEADS, uid: MY_UID, text: "sent" }));
    client.run(changeDraft, "half a thought");
    client.run(editLastMessage);
    expect(findRoom(client.state, LEADS)?.draft.text).toBe("sent");
    client.run(changeDraft, "sent, and changed");
    client.receive({ type: "expelled", room: LEADS });
    expect(client.state.lists.unsent).toEqual(["&leads half a thought", "&leads sent, and changed"]);
  });

  test("the next user of this browser does not see the texts", () => {
    const client = addedClient();
    client.run(openRoom, LEADS);
    client.run(changeDraft, "half a thought");
    client.receive({ type: "expelled", room: LEADS });
    const effects = client.run(signOut);
    expect(client.state.lists.unsent).toEqual([]);
    expect(effects).toContainEqual({ type: "save_value", key: "unsent", value: null });
  });

  test("the same happens if the user was away meanwhile", () => {
    const client = addedClient();
    client.loseConnection();
    const joins = client.connect("join").filter((frame) => frame.type === "join");
    const re = joins.find((frame) => frame.room === LEADS)?.re ?? 0;
    client.receive({ type: "error", re, code: "no_such_room", message: "you are not in it" });
    expect(client.roomNames()).toEqual(["lobby"]);
    expect(client.toasts().at(-1)).toMatchInlineSnapshot(`"You are not in &leads."`);
  });

  test("an open room that was made private without the user goes too", () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "ops");
    client.run(leaveRoom, "lobby");
    client.receive({ type: "expelled", room: "ops" });
    expect([client.roomNames(), client.state.current]).toEqual([[], ""]);
    expect(client.toasts()).toMatchInlineSnapshot(`
      [
        "You are not in #ops any more.",
      ]
    `);
  });
});

describe("an open room that was made private, with the user in it", () => {
  const opsClient = () => {
    const client = TestClient.inLobby();
    client.run(openRoom, "ops");
    const join = client.takeSent().find((frame) => frame.type === "join");
    const messages = wireMessages(1, 3).map((message) => ({ ...message, room: "ops" }));
    client.receive(roomFrame(join?.re, messages, { room: "ops" }));
    client.takeSent();
    return client;
  };

  test("the web app goes on under the new name, with the draft, the reader's position and the unsent message", () => {
    const client = opsClient();
    client.run(onScrolled, "ops", false);
    client.receive(newMessageFrame(4, { room: "ops", text: "@mia" }));
    client.submitText("on its way", "n1");
    client.run(onScrolled, "ops", false);
    client.run(changeDraft, "half a thought");
    client.takeSent();
    const effects = client.receive({ type: "expelled", room: "ops", now: "&ops" });
    const room = currentRoom(client.state);
    expect(room).toMatchObject({ name: "&ops", phase: "open", reading: { following: false } });
    expect([room?.timeline.length, room?.draft.text]).toEqual([5, "half a thought"]);
    expect(effects).toContainEqual({ type: "save_draft", room: "&ops", text: "half a thought" });
    const sent = client.takeSent();
    expect(sent).toContainEqual(
      expect.objectContaining({ type: "join", room: "&ops", since: { [ORIGIN]: 4 } }),
    );
    client.advance(1000);
    expect(client.takeSent()).toContainEqual(
      expect.objectContaining({ type: "send", room: "&ops", nonce: "n1" }),
    );
  });

  test("a second notice about the same room changes nothing", () => {
    const invited: ServerFrame = { type: "invited", room: "&ops", by: "olga" };
    const expelled: ServerFrame = { type: "expelled", room: "ops", now: "&ops" };
    for (const frames of [
      [invited, expelled],
      [expelled, invited],
    ]) {
      const client = opsClient();
      for (const frame of frames) client.receive(frame);
      expect(client.roomNames()).toEqual(["lobby", "&ops"]);
      expect(currentRoom(client.state)?.timeline.length).toBe(3);
    }
  });

  test("the web app learns of the new name even if it was away meanwhile", () => {
    const client = opsClient();
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join" && frame.room === "ops");
    const missed = [wireMessage(4, { room: "&ops", text: "all quiet" })];
    client.receive(roomFrame(join?.re, missed, { room: "&ops", private: true }));
    const room = currentRoom(client.state);
    expect([room?.name, room?.timeline.length]).toEqual(["&ops", 4]);
    expect(client.roomNames()).toEqual(["lobby", "&ops"]);
  });
});

test("opening an unknown private room offers to create it, and the server's answer opens it", () => {
  const client = TestClient.inLobby();
  client.submitText("/join &Leads", "n1");
  expect(client.takeSent()).toEqual([]);
  expect([client.state.current, client.state.overlay]).toEqual([
    "lobby",
    { kind: "create_room", name: LEADS, people: [] },
  ]);
  const created = roomFrame(1, [], { room: LEADS, private: true, created: true });
  if (created.type !== "room") throw new Error("no room");
  client.run(openCreatedRoom, created);
  expect(currentRoom(client.state)).toMatchObject({ name: LEADS, phase: "open", joined: true, note: null });
  client.run(setOverlay, { kind: "none" });
  client.run(openRoom, "lobby");
  client.submitText("/join &leads", "n2");
  expect([client.state.current, client.state.overlay.kind]).toEqual([LEADS, "none"]);
});

describe("the members of a private room", () => {
  test("somebody who was taken out is not shown as typing, even if the notice comes late", () => {
    const client = addedClient();
    const bob = { name: "bob", uid: "b" };
    const typing: ServerFrame = { type: "typing", room: LEADS, user: "bob", uid: "b", on: true };
    const typists = () => findRoom(client.state, LEADS)?.typing.map(({ name }) => name);
    client.receive({ type: "user_join", room: LEADS, user: bob, total: 2 });
    client.receive(typing);
    expect(typists()).toEqual(["bob"]);
    client.receive({ type: "user_leave", room: LEADS, user: "bob", uid: "b", reason: "leave", total: 1 });
    client.receive(typing);
    expect(typists()).toEqual([]);
  });

  test("the web app knows whether the user is the only manager, and others stay", () => {
    const client = addedClient();
    const isOnly = (...members: MemberInfo[]) => {
      client.receive(membersFrame(...members));
      const room = findRoom(client.state, LEADS);
      return room && isOnlyManager(client.state, room);
    };
    const mia = { name: "mia", uid: MY_UID, manager: true };
    const bob = { name: "bob", uid: "b" };
    expect(isOnly(mia, bob)).toBe(true);
    expect(isOnly(mia)).toBe(false);
    expect(isOnly(mia, { ...bob, manager: true })).toBe(false);
    expect(isOnly({ ...mia, manager: false }, { ...bob, manager: true })).toBe(false);
  });

  test("the list follows what the server announces, without a request", () => {
    const client = addedClient();
    const bob = { name: "bob", uid: "b" };
    client.receive(membersFrame({ name: "mia", uid: MY_UID }, bob, { name: "carol", uid: "c" }));
    client.receive({ type: "user_join", room: LEADS, user: bob, total: 2 });
    expect(client.takeSent()).toEqual([]);
    client.run(openRoom, LEADS);
    client.submitText("/who", "n1");
    expect(currentRoom(client.state)?.note?.text).toBe("In &leads: bob, mia. Offline: carol");
  });
  test("/add and /expel open the dialog for managers, and name the managers to others", () => {
    const client = addedClient();
    client.run(openRoom, LEADS);
    const alice = { name: "alice", uid: "a", manager: true };
    client.receive(membersFrame(alice, { name: "mia", uid: MY_UID }));
    client.submitText("/add bob", "n1");
    expect(currentRoom(client.state)?.note?.text).toBe("Only the moderators of &leads can do that: alice.");
    client.receive(membersFrame({ name: "mia", uid: MY_UID, manager: true }, { name: "bob", uid: "b" }));
    client.submitText("/expel @Bob", "n2");
    expect(client.state.overlay).toMatchObject({ change: { room: LEADS, remove: ["=b"] } });
  });
});

test("a conversation continues in a private room with those who have just taken part", () => {
  const early = wireMessage(1, { uid: "carol", from: "carol" });
  const mine = wireMessage(22, { uid: MY_UID, from: "mia" });
  const client = TestClient.inLobby([early, ...wireMessages(2, 21), mine], {
    users: ["mia", "bob", "carol"].map((name) => ({ name, uid: name === "mia" ? MY_UID : name })),
  });
  expect(conversationPartners(client.state, currentRoom(client.state) as Room)).toEqual(["bob"]);
});

describe("changes of a private room's members", () => {
  const mia = { name: "mia", uid: MY_UID };
  const dora = { name: "dora", uid: "dora" };
  const emil = { name: "emil", uid: "emil" };
  const join = (user: { name: string; uid: string }): ServerFrame => ({
    type: "user_join",
    room: LEADS,
    user,
    total: 2,
  });
  const leave = ({ name, uid }: { name: string; uid: string }): ServerFrame => ({
    type: "user_leave",
    room: LEADS,
    user: name,
    uid,
    reason: "leave",
    total: 1,
  });
  const quit = ({ name, uid }: { name: string; uid: string }, room = LEADS): ServerFrame => ({
    type: "user_leave",
    room,
    user: name,
    uid,
    reason: "quit",
    total: 1,
  });
  /**
   * Returns the timeline's notices after the client has received `frames`. Each entry is a name and a kind of change.
   */
  const noticesAfter = (...frames: ServerFrame[]) => {
    const client = addedClient();
    for (const frame of frames) client.receive(frame);
    const items = [...(findRoom(client.state, LEADS)?.timeline ?? [])];
    return items.flatMap((item) =>
      item.kind === "notice" ? [item.changes.map(({ user, kind }) => `${user.name} ${kind}`)] : [],
    );
  };

  test("the room shows who is a member now, and who is none any more", () => {
    expect(noticesAfter(membersFrame(mia, dora), membersFrame(mia, emil))).toEqual([
      ["dora removed", "emil added"],
    ]);
  });

  test("one notice names a former member, who has also gone offline, and then the new ones", () => {
    const olga = { name: "olga", uid: "olga" };
    const frames = [membersFrame(mia, dora), membersFrame(mia), quit(dora), membersFrame(mia, emil, olga)];
    expect(noticesAfter(...frames)).toEqual([["dora removed", "emil added", "olga added"]]);
  });

  test.each([LEADS, "lobby"])("guests come online and go offline in %s", (room) => {
    const client = addedClient();
    client.receive(membersFrame(mia, dora, emil));
    client.receive(quit(dora, room));
    client.receive({ type: "user_join", room, user: emil, total: 2 });
    expect(client.room(room).timeline.at(-1)).toMatchObject({
      changes: [
        { user: dora, kind: "offline" },
        { user: emil, kind: "online" },
      ],
    });
  });

  test("the first list, the same list and the user's own entry show nothing", () => {
    expect(noticesAfter(membersFrame(mia, dora))).toEqual([]);
    expect(noticesAfter(membersFrame(mia, dora), membersFrame(dora, { ...mia, manager: true }))).toEqual([]);
    expect(noticesAfter(membersFrame(dora), membersFrame(dora, mia), membersFrame(dora))).toEqual([]);
  });

  test("somebody who is taken out or added does not also go offline or come online", () => {
    const both = membersFrame(mia, dora);
    const onlyMia = membersFrame(mia);
    expect(noticesAfter(both, onlyMia, leave(dora))).toEqual([["dora removed"]]);
    expect(noticesAfter(both, leave(dora), onlyMia)).toEqual([["dora removed"]]);
    expect(noticesAfter(both, onlyMia, newMessageFrame(3, { room: LEADS }), leave(dora))).toEqual([
      ["dora removed"],
    ]);
    expect(noticesAfter(onlyMia, both, join(dora))).toEqual([["dora added"]]);
    expect(noticesAfter(onlyMia, join(dora), both)).toEqual([["dora added"]]);
  });
});

describe("a text that mentions people who are not in the private room", () => {
  /** Returns a client that has seen bob and carol in the lobby. The members of `&leads` are mia and carol. */
  const clientWithMembers = () => {
    const client = addedClient();
    for (const name of ["bob", "carol"])
      client.receive({ type: "user_join", room: "lobby", user: { name, uid: name }, total: 3 });
    client.receive(membersFrame({ name: "mia", uid: MY_UID }, { name: "carol", uid: "carol" }));
    return client;
  };
  const mentioned = (client: TestClient, text: string, name = LEADS) => {
    const room = findRoom(client.state, name);
    return room && mentionedNonMembers(client.state, room, text).map((person) => person.name);
  };

  test("only known people count who are no members, and only with an @", () => {
    const client = clientWithMembers();
    expect(mentioned(client, "@Bob, can you look? @carol too")).toEqual(["bob"]);
    for (const text of ["bob is on leave", "@carol @mia", "@all @here", "@bobby", "x@bob.example", "`@bob`"])
      expect(mentioned(client, text), text).toEqual([]);
  });

  test("open rooms, direct conversations and rooms whose members are not known yet have no such hint", () => {
    const client = clientWithMembers();
    client.run(openRoom, "@carol");
    expect(mentioned(client, "@bob", "lobby")).toEqual([]);
    expect(mentioned(client, "@bob", "@carol")).toEqual([]);
    (findRoom(client.state, LEADS) as Room).members = [];
    expect(mentioned(client, "@bob")).toEqual([]);
  });
});
