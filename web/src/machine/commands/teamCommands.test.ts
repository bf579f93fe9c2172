import { expect, test } from "vitest";
import { isIgnored } from "../attention/ignoring";
import { titleOf } from "../model/state";
import { openRoom } from "../rooms/rooms";
import { newMessageFrame, wireMessage } from "../testClient";
import { BOB, entry, LENA, notifyFrame, only, TestNode } from "../testNode";
import { emptyLists } from "../model/state";

function started(): TestNode {
  const node = new TestNode();
  node.messages = [wireMessage(1, { reactions: { "👍": ["bob"] } })];
  node.start();
  return node;
}

test("/msg with several names opens their conversation, shown by its people", () => {
  const node = started();
  node.counts = [entry("&bob-lena", { people: [BOB, LENA] })];
  node.respond = ({ type }) =>
    type === "conversation" ? { type, room: "&bob-lena", people: [BOB, LENA] } : undefined;
  node.client.submitText("/msg bob,@lena hi", "n1");
  expect(only("send", node.answer())).toMatchObject([{ room: "&bob-lena", text: "hi" }]);
  expect(titleOf(node.room(node.client.state.current))).toBe("bob, lena");
});

test.each(["/msg bob,nobody hi", "/msg nobody hi"])(
  "a refused %s leaves the command, and no conversation",
  (line) => {
    const node = started();
    node.respond = ({ type }) =>
      type === "conversation" ? { type: "error", code: "no_such_user", message: "No such user" } : undefined;
    node.client.submitText(line, "n1");
    node.answer();
    expect([node.roomNames(), node.client.outbox(), node.client.lobby.draft.text]).toEqual([
      ["lobby"],
      [],
      line,
    ]);
    expect(node.client.lobby.note).toEqual({ text: "No such user", tone: "warn" });
  },
);

test("/invite with a name brings that person into the room, and makes no invitation", () => {
  const node = started();
  node.client.submitText("/invite @bob", "n1");
  expect(node.answer()).toMatchObject([{ type: "add_member", room: "lobby", user: "bob" }]);
  expect(node.client.state.overlay.kind).toBe("none");
});

test("ignoring and reactions follow a member through a new name", () => {
  const node = started();
  node.client.submitText("/ignore bob", "n1");
  expect(only("notify", node.answer())).toMatchObject([{ ignore: ["=bob"] }]);
  node.client.receive({ type: "directory", people: [{ ...BOB, name: "robert" }], apps: [] });
  expect([
    isIgnored(node.client.state, "robert", "bob"),
    isIgnored(node.client.state, "bob", "other"),
  ]).toEqual([true, false]);
  expect(node.client.messages()[0]?.reactions).toEqual({ "👍": ["robert"] });
});

test("the settings that a browser has kept go to a node that has none", () => {
  const node = new TestNode();
  node.respond = (frame) => (frame.type === "notify" && !frame.words ? notifyFrame() : undefined);
  const sent = node.start({
    lists: { ...emptyLists(), ignored: ["bob", "stranger"], keywords: ["oncall"] },
  });
  expect(only("notify", sent).at(-1)).toMatchObject({ words: ["oncall"], ignore: ["=bob"] });
});

test("a keyword counts as a mention", () => {
  const node = started();
  node.client.submitText("/notify words oncall", "n1");
  node.client.run(openRoom, "ops");
  node.client.advance(1500);
  node.answer();
  node.client.receive(newMessageFrame(2, { text: "who is oncall?" }));
  expect(node.client.lobby.mentions).toBe(1);
});

test("only guests make lines when they come and go", () => {
  const { client } = started();
  for (const user of [BOB, { name: "gus", uid: "gus" }])
    client.receive({ type: "user_join", room: "lobby", user, total: 2 });
  expect(client.lobby.timeline.at(-1)).toMatchObject({
    changes: [{ user: { name: "gus" }, kind: "online" }],
  });
  expect(client.state.directory.byUid("bob")?.presence).toBe("online");
});

test("/whois knows a member who is offline", () => {
  const { client } = started();
  client.submitText("/whois @Bob", "n1");
  expect(client.state.overlay).toEqual({ kind: "person", name: "bob", uid: "bob" });
});
