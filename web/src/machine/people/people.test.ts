import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import type { NamedUser, Person } from "../../protocol/generated";
import { newRoom } from "../model/room";
import { initialState } from "../model/state";
import { toggleIgnore } from "../rooms/muting";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { BOB, LENA, MY_UID, only, roomFrame, updateFrame, wireMessage } from "../testFrames";
import { externalLabel, findPeople, knownPeople, userRef } from "./knownPeople";
import { mentionedNonMembers } from "./mentionedNonMembers";
import { canClose, decidesAbout, keepsOrder } from "./personActions";
import { requestMembers, roomPeople } from "./roomMembers";

const GUS = { name: "gus", uid: "gus" };
const MIA = { name: "mia", uid: MY_UID };

test("the room and the directory follow who comes, is away, and goes", () => {
  const client = TestClient.member();
  const bob = { room: "lobby", user: "bob", uid: "bob" };
  const steps: [ServerFrame, string | undefined, string, number][] = [
    [{ type: "user_join", room: "lobby", user: BOB, total: 2 }, "online", "online", 2],
    [{ type: "away", ...bob, on: true }, "away", "away", 2],
    [{ type: "user_leave", ...bob, reason: "leave", total: 1 }, undefined, "away", 1],
    [{ type: "user_leave", ...bob, reason: "lost", total: 1 }, undefined, "offline", 1],
    [{ type: "user_list_update", room: "lobby", joined: [BOB], total: 2 }, "online", "online", 2],
    [{ type: "user_list_update", room: "lobby", left: ["bob"], total: 1 }, undefined, "offline", 1],
  ];
  for (const [frame, ...expected] of steps) {
    client.receive(frame);
    const { state, lobby } = client;
    expect([
      roomPeople(state, lobby).find(({ uid }) => uid === "bob")?.presence,
      state.directory.byUid("bob")?.presence,
      lobby.total,
    ]).toEqual(expected);
  }
});

test("a member who is online without having the room open is listed as online", () => {
  const { state } = TestClient.member();
  const members = [BOB, LENA].map(({ name, uid }) => ({ name, uid }));
  expect(roomPeople(state, { ...newRoom("&leads"), members })).toEqual([LENA, BOB]);
});

test("an author whose messages are all deleted is not suggested", () => {
  const client = TestClient.member([wireMessage(1, { from: "ada", uid: "ada" })]);
  const isSuggested = () => knownPeople(client.state).some(({ name }) => name === "ada");
  expect(isSuggested()).toBe(true);
  client.receive(updateFrame(2, "ada.1", { deleted: true }));
  expect(isSuggested()).toBe(false);
});

test("an app that has written to the user is not suggested", () => {
  const { state } = TestClient.member();
  state.directory = state.directory.updated([], ["app1"]);
  state.rooms.push({ ...newRoom("@alarms"), people: [{ name: "alarms", uid: "app1" }] });
  expect(knownPeople(state).map(({ name }) => name)).not.toContain("alarms");
});

test("a room's members are read in pages, follow notices, and are listed after those who are online", () => {
  const client = TestClient.member();
  const { state, lobby } = client;
  const names = () =>
    [roomPeople(state, lobby), mentionedNonMembers(state, lobby, "@bob @lena")].map((people) =>
      people.map(({ name }) => name).join(),
    );
  client.node.override("room_members", ({ type, room, after }) => ({
    type,
    room,
    ...(after ? { members: [BOB, GUS] } : { members: [LENA], next: "lena" }),
  }));
  client.run(requestMembers, "lobby");
  expect(client.answer()).toMatchObject([{ bounded: true }, { after: "lena" }]);
  expect(names()).toEqual(["lena,mia,bob", ""]);
  client.receive({ type: "member_changed", room: "lobby", user: BOB, member: false });
  expect(names()).toEqual(["lena,mia", "bob"]);
  client.node.override("room_members", ({ type, room }) => ({ type, room, members: [], partial: true }));
  client.run(requestMembers, "lobby");
  client.answer();
  expect(names()).toEqual(["mia", ""]);
});

test.each([
  [1, 0],
  [500, 1],
  [501, 0],
])("a room with %i people online needs %i requests for them", (total, count) => {
  const client = TestClient.member();
  client.node.override("join", ({ room }) => roomFrame(undefined, [], { room, total }));
  for (const _visit of [1, 2]) {
    client.run(openRoom, "ops");
    expect(only("who", client.answer(client.takeSent(), ["who"]))).toHaveLength(count);
  }
});

test("the web app knows people from rooms, the directory, messages and conversations, but no apps", () => {
  const client = TestClient.member(
    ["ada", "deploy"].map((name, at) => wireMessage(at + 1, { from: name, uid: name })),
  );
  client.receive({
    type: "user_list_update",
    room: "lobby",
    total: 2,
    joined: [GUS],
    members: [{ name: "eve", uid: "eve" }],
  });
  for (const name of ["@zoe", "@=former", "@Bob"]) client.run(openRoom, name);
  const people = knownPeople(client.state);
  expect(people.map(userRef)).toEqual(["=gus", "=bob", "=lena", "=eve", "=ada", "zoe"]);
  expect(people.filter(({ isHere }) => isHere).map(userRef)).toEqual(["=gus", "=lena"]);
  expect(["@", "@len", "Lena"].map((typed) => findPeople(people, typed).map(userRef))).toEqual([
    [],
    ["=lena", "len"],
    ["=lena"],
  ]);
});

test.each([
  ["owner", "ops", false, [true, true, true]],
  ["owner", "lobby", false, [true, false, false]],
  ["owner", "@bob", false, [false, false, false]],
  ["owner", "&leads", false, [false, false, false]],
  ["member", "&leads", true, [true, true, false]],
  ["member", "ops", false, [false, false, false]],
] as const)(
  "%s in %s, moderator: %s, may delete, rename and make private: %j",
  (rank, name, manager, rights) => {
    const room = { ...newRoom(name), members: [{ ...MIA, manager }] };
    expect(
      [keepsOrder, decidesAbout, canClose].map((may) => may({ ...initialState(), me: MIA, rank }, room)),
    ).toEqual(rights);
  },
);

test("a conversation with an external member is marked", () => {
  const client = TestClient.member();
  client.receive({ type: "directory", people: [{ ...BOB, external: true }], apps: [] });
  const labelOf = (name: string, ...people: Person[]) =>
    externalLabel(client.state, { ...newRoom(name), people });
  expect([labelOf("@bob", BOB), labelOf("&bob-lena", BOB, LENA), labelOf("@lena", LENA)])
    .toMatchInlineSnapshot(`
    [
      "external",
      "with external",
      "",
    ]
  `);
});

test("somebody who is typing keeps doing so under a new name, until they stop or are ignored", () => {
  const client = TestClient.member();
  const type = ({ name: user, uid }: NamedUser, on: boolean) =>
    client.receive({ type: "typing", room: "lobby", user, uid, on });
  client.receive({ type: "user_join", room: "lobby", user: BOB, total: 2 });
  for (const user of [BOB, BOB, LENA, GUS, MIA]) type(user, true);
  client.receive({ type: "renamed", uid: "bob", from: "bob", to: "robert" });
  type(GUS, false);
  expect(client.lobby.typing.map(({ name }) => name)).toEqual(["robert", "lena"]);
  client.run(toggleIgnore, "lena");
  expect(
    [...client.lobby.typing, client.lobby.users.byUid("bob"), client.state.directory.byUid("bob")].map(
      (one) => one?.name,
    ),
  ).toEqual(["robert", "robert", "robert"]);
  client.loseConnection();
  expect(client.lobby.typing).toEqual([]);
});
