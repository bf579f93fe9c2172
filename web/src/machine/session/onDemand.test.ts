import { expect, test } from "vitest";
import type { Person } from "../../protocol/generated";
import { submitComposer } from "../commands/slashCommands";
import { changeDraft } from "../messages/composer";
import { isSearching } from "../model/onDemand";
import { isPrivate } from "../model/room";
import { mentionsSomebody } from "../people/mentionedNames";
import { withAsciiMentions } from "../people/fullWidthMentions";
import { TestClient } from "../testClient";
import { MY_UID, only } from "../testFrames";
import { findTyped, forgetManyShown, showPerson } from "./onDemand";

const GUS: Person = { name: "gus", uid: "gus456789012", presence: "online" };

/** Returns a client in a chat that is too large to list its people and rooms. */
function inLargeChat(): TestClient {
  const client = new TestClient();
  const room = { topic: "", total: 0, joined: false, last: 0, unread: 0 };
  const found = ["lobby", "guides", "&guards"].map((name) => ({
    ...room,
    room: name,
    private: isPrivate(name),
  }));
  client.node.people = [GUS];
  client.node.override("directory", ({ type, prefix }) => ({
    type,
    people: prefix ? [GUS] : [],
    apps: [],
    partial: true,
  }));
  client.node.override("browse_rooms", ({ prefix }) => ({
    type: "rooms_page",
    rooms: prefix ? found : [],
    partial: true,
  }));
  client.startAsMember();
  client.settle();
  return client;
}

test("a small chat asks for nothing", () => {
  const client = TestClient.member();
  client.run(showPerson, GUS.uid);
  client.run(findTyped, "gu");
  expect([isSearching(client.state.onDemand, "gus"), client.settle()]).toEqual([false, []]);
});

test("the user, and those who are shown or ignored, are watched, each once", () => {
  const client = inLargeChat();
  client.state.lists.ignored = ["=ignored89012 eve"];
  for (const uid of [GUS.uid, GUS.uid, "a name"]) client.run(showPerson, uid);
  expect(client.settle()).toMatchObject([{ users: [`=${GUS.uid}`, "=ignored89012"], watch: true }]);
  expect([...client.state.directory].map(({ name }) => name)).toEqual(["mia", "gus"]);
});

test("a new session watches anew, and keeps the known people meanwhile", () => {
  const client = inLargeChat();
  const { round } = client.state.onDemand;
  client.loseConnection();
  client.connect();
  expect([client.state.directory.size, client.state.onDemand.round]).toEqual([1, round + 1]);
  expect(only("find_users", client.settle())).toMatchObject([{ users: [`=${MY_UID}`] }]);
});

test.each([
  [399, [200, 199]],
  [400, [1]],
])("after %i shown people, another room watches %j", (count, sizes) => {
  const client = inLargeChat();
  for (let n = 0; n < count; n++) client.run(showPerson, `${n}`.padStart(12, "u"));
  client.run(forgetManyShown);
  expect(only("find_users", client.settle()).map(({ users }) => users.length)).toEqual(sizes);
});

test.each([
  ["rate_limited", ["directory", "find_users"]],
  ["forbidden", []],
] as const)("after %s, the web app repeats %j", (code, repeated) => {
  const client = inLargeChat();
  for (const type of ["directory", "find_users"] as const) client.node.refuse(type, code);
  client.run(showPerson, GUS.uid);
  client.run(findTyped, "@gu");
  client.settle(500);
  expect(client.settle(500).map(({ type }) => type)).toEqual(repeated);
});

test.each([
  ["@gu", ["directory"]],
  ["#gu", ["browse_rooms"]],
  ["&gu", []],
  ["@", []],
])("typing %s asks for %j", (typed, types) => {
  const client = inLargeChat();
  client.run(findTyped, typed);
  expect(client.answer()).toMatchObject(types.map((type) => ({ type, prefix: "gu" })));
});

test("of the texts that are typed during a request, only the last is looked up", () => {
  const client = inLargeChat();
  const { state } = client;
  for (const typed of ["g", "gu", "gus "]) client.run(findTyped, typed);
  expect(isSearching(state.onDemand, "g")).toBe(true);
  expect(only("directory", client.answer())).toMatchObject([{ prefix: "g" }, { prefix: "gus" }]);
  expect(["gus", "gust"].map((typed) => isSearching(state.onDemand, typed))).toEqual([false, true]);
  expect([state.directory.byName("gus"), state.otherRooms]).toMatchObject([GUS, [{ name: "guides" }]]);
});

test.each<[string, (client: TestClient) => unknown, unknown[]]>([
  ["runs once after two Enters", (client) => client.run(submitComposer, "n2"), ["person", 0, undefined]],
  ["does not run after more typing", (client) => client.run(changeDraft, "hi"), ["none", 1, undefined]],
  [
    "does not run after a refusal",
    (client) => client.node.refuse("find_users", "rate_limited"),
    ["none", 0, "warn"],
  ],
])("a command that has to load a person %s", (_, meanwhile, outcome) => {
  const client = inLargeChat();
  client.submitText("/whois @gus", "n1");
  meanwhile(client);
  expect(client.answer()[0]).toMatchObject({ users: ["gus"] });
  expect([client.state.overlay.kind, client.toasts().length, client.lobby.note?.tone]).toEqual(outcome);
});

test("a name that is not loaded may be somebody's", () => {
  const { state, lobby } = inLargeChat();
  expect([mentionsSomebody(state, lobby, "@gus"), withAsciiMentions(state, "＠gus ＠東京")]).toEqual([
    true,
    "@gus ＠東京",
  ]);
});
