import { expect, test } from "vitest";
import { emptyLists } from "../model/state";
import { callsSomebody } from "../people/calledNames";
import { toggleMute } from "../rooms/muting";
import { MY_UID, TestClient } from "../testClient";
import { only, TestNode } from "../testNode";
import { callsUser } from "./mentions";

test("the rooms that a browser has muted join those of the account, once", () => {
  const node = new TestNode();
  node.preferences.muted = ["random"];
  node.start({ lists: { ...emptyLists(), muted: ["alerts", "ci"] } });
  expect(node.preferences.muted).toEqual(["random", "alerts", "ci"]);
  expect(node.client.state.lists).toMatchObject({ muted: ["random", "alerts", "ci"], changes: [] });

  const later = new TestNode();
  later.start({ lists: node.client.state.lists });
  expect([later.preferences.muted, later.client.state.lists.muted]).toEqual([[], []]);
});

test("a change that the node cannot take yet holds in the browser, and is sent again", () => {
  const node = new TestNode();
  node.start();
  node.respond = ({ type }) =>
    type === "preferences" ? { type: "error", code: "rate_limited", message: "" } : undefined;
  node.client.run(toggleMute, node.room("lobby"));
  node.answer();
  node.client.receive({ type: "preferences", ...node.preferences });
  expect(node.client.state.lists.muted).toEqual(["lobby"]);
  node.respond = () => undefined;
  node.client.advance(2000);
  node.answer();
  expect(node.preferences.muted).toEqual(["lobby"]);
});

test("at an older node, muting stays in the browser, and the page does not ask again", () => {
  const client = TestClient.inLobby();
  client.run(toggleMute, client.lobby);
  client.advance(5000);
  expect([client.state.lists.muted, only("preferences", client.takeSent())]).toEqual([["lobby"], []]);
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
])("without bare names, %j calls the user: %s", (text, expected) => {
  const node = new TestNode();
  node.preferences.bare_names = false;
  node.start();
  const groups = [
    { name: "oncall", members: [{ name: "mia", uid: MY_UID }] },
    { name: "design", members: [{ name: "bob", uid: "bob" }] },
  ];
  node.client.receive({ type: "groups", groups });
  expect(callsUser(node.client.state, text)).toBe(expected);
});

test("a word with @ calls somebody only if they exist and can read the room", () => {
  const node = new TestNode();
  node.start();
  const { state, lobby } = node.client;
  node.client.receive({
    type: "groups",
    groups: [{ name: "oncall", members: [{ name: "bob", uid: "bob" }] }],
  });
  const leads = { ...lobby, name: "&leads", members: [{ name: "lena", uid: "lena" }] };
  const called = (room: typeof lobby) =>
    ["@Bob", "@lena", "@oncall", "@here", "@bobb", "@deploy"].filter((word) =>
      callsSomebody(state, room, word),
    );
  expect(called(lobby)).toEqual(["@Bob", "@lena", "@oncall", "@here"]);
  expect(called(leads)).toEqual(["@lena", "@here"]);
});
