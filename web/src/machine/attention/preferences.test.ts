import { expect, test } from "vitest";
import { emptyLists } from "../model/state";
import { mentionsSomebody } from "../people/mentionedNames";
import { toggleMute } from "../rooms/muting";
import { TestClient } from "../testClient";
import { notifiesUser } from "./mentions";
import { MY_UID, only } from "../testFrames";
import { toggleInList } from "./preferences";

test("the rooms that a browser has muted join those of the account, once", () => {
  const client = new TestClient();
  client.node.preferences.muted = ["random"];
  client.startAsMember({ lists: { ...emptyLists(), muted: ["alerts", "ci"] } });
  expect(client.node.preferences.muted).toEqual(["random", "alerts", "ci"]);
  expect(client.state.lists).toMatchObject({ muted: ["random", "alerts", "ci"], changes: [] });

  const later = new TestClient();
  later.startAsMember({ lists: client.state.lists });
  expect([later.node.preferences.muted, later.state.lists.muted]).toEqual([[], []]);
});

test("a change that the node cannot take yet holds in the browser, and is sent again", () => {
  const client = new TestClient();
  client.startAsMember();
  client.node.refuse("preferences", "rate_limited");
  client.run(toggleMute, client.room("lobby"));
  client.answer();
  client.receive({ type: "preferences", ...client.node.preferences });
  expect(client.state.lists.muted).toEqual(["lobby"]);
  client.node.restore();
  client.advance(2000);
  client.answer();
  expect(client.node.preferences.muted).toEqual(["lobby"]);
});

test.each([
  ["ask mia about it", false],
  ["mia is right", false],
  ["well, mia: look", false],
  ["mia: look", true],
  ["hello\nMia, look", true],
  ["ask @mia", true],
  ["`mia: look`", false],
  ["@oncall the shop is down", true],
  ["the oncall rota", false],
  ["@design have a look", false],
])("without bare names, %j mentions the user: %s", (text, expected) => {
  const client = new TestClient();
  client.node.preferences.bare_names = false;
  client.startAsMember();
  const groups = [
    { name: "oncall", members: [{ name: "mia", uid: MY_UID }] },
    { name: "design", members: [{ name: "bob", uid: "bob" }] },
  ];
  client.receive({ type: "groups", groups });
  expect(notifiesUser(client.state, text)).toBe(expected);
});

test("a word with @ mentions somebody only if they exist and can read the room", () => {
  const client = new TestClient();
  client.startAsMember();
  const { state, lobby } = client;
  client.receive({
    type: "groups",
    groups: [{ name: "oncall", members: [{ name: "bob", uid: "bob" }] }],
  });
  const leads = { ...lobby, name: "&leads", members: [{ name: "lena", uid: "lena" }] };
  const mentioning = (room: typeof lobby) =>
    ["@Bob", "@lena", "@oncall", "@here", "@bobb", "@deploy"].filter((word) =>
      mentionsSomebody(state, room, word),
    );
  expect(mentioning(lobby)).toEqual(["@Bob", "@lena", "@oncall", "@here"]);
  expect(mentioning(leads)).toEqual(["@lena", "@here"]);
});

test.each([
  ["forbidden", ["forbidden"]],
  ["no_such_room", []],
] as const)("a change that gets %s is not sent again", (code, toasts) => {
  const client = TestClient.member();
  client.node.refuse("preferences", code);
  client.run(toggleMute, client.lobby);
  expect([client.settle(3000).length, client.toasts(), client.state.lists.changes.length]).toEqual([
    1,
    toasts,
    0,
  ]);
});

test("without a connection, the last change of each list and room waits", () => {
  const client = TestClient.member([], { current: "ops" });
  client.loseConnection();
  for (const [list, room] of [
    ["muted", "ops"],
    ["favourites", "ops"],
    ["muted", "lobby"],
    ["muted", "ops"],
  ] as const)
    client.run(toggleInList, list, room);
  expect(only("preferences", client.connect())).toHaveLength(4);
  expect(client.state.lists).toMatchObject({ muted: ["lobby"], favourites: ["ops"] });
});

test("another device's choice about bare names changes the counts", () => {
  const client = TestClient.member();
  const announce = (bare_names: boolean) => (
    client.receive({ type: "preferences", ...client.node.preferences, bare_names }),
    client.answer()
  );
  expect([true, false].map(announce)).toMatchObject([[], [{ type: "unread" }]]);
});
