import { expect, test } from "vitest";
import { isIgnored } from "../attention/ignoring";
import { titleOf, emptyLists } from "../model/state";
import { openRoom } from "../rooms/rooms";
import { BOB, entry, LENA, newMessageFrame, only, wireMessage } from "../testFrames";
import { TestClient } from "../testClient";

function started(): TestClient {
  const client = new TestClient();
  client.node.messages = [wireMessage(1, { reactions: { "👍": ["bob"] } })];
  client.startAsMember();
  return client;
}

test("/msg with several names opens their conversation, shown by its people", () => {
  const client = started();
  client.node.counts = [entry("&bob-lena", { people: [BOB, LENA] })];

  client.submitText("/msg bob,@lena hi", "n1");
  expect(only("send", client.answer())).toMatchObject([{ room: "&bob-lena", text: "hi" }]);
  expect(titleOf(client.room(client.state.current))).toBe("bob, lena");
});

test.each(["/msg bob,nobody hi", "/msg nobody hi"])(
  "a refused %s leaves the command, and no conversation",
  (line) => {
    const client = started();

    client.submitText(line, "n1");
    client.answer();
    expect([client.roomNames(), client.outbox(), client.lobby.draft.text]).toEqual([
      ["lobby"],
      [],
      `${line} `,
    ]);
    expect(client.lobby.note).toEqual({ text: "no_such_user", tone: "warn" });
  },
);

test("/invite with a name brings that person into the room, and makes no invitation", () => {
  const client = started();
  client.submitText("/invite @bob", "n1");
  expect(client.answer()).toMatchObject([{ type: "add_member", room: "lobby", user: "bob" }]);
  expect(client.state.overlay.kind).toBe("none");
});

test.each([
  ["/invite", []],
  ["/invite Lobby", ["lobby"]],
  ["/invite #ops, &leads", ["ops", "&leads"]],
])("%s creates an invitation to the chat, if the user is an administrator", (line, rooms) => {
  const client = started();
  client.state.rank = "member";
  client.submitText(line, "n1");
  expect([client.state.overlay.kind, client.lobby.note?.tone]).toEqual(["none", "warn"]);
  client.state.rank = "administrator";
  client.submitText(line, "n2");
  expect(client.state.overlay).toMatchObject({ kind: "change", change: { action: "invite", rooms } });
});

test("/invite does nothing with both people and rooms", () => {
  const client = started();
  client.submitText("/invite bob lobby", "n1");
  expect([client.takeSent(), client.state.overlay.kind, client.lobby.note?.tone]).toEqual([
    [],
    "none",
    "warn",
  ]);
});

test("ignoring and reactions follow a member through a new name", () => {
  const client = started();
  client.submitText("/ignore bob", "n1");
  expect(only("notify", client.answer())).toMatchObject([{ ignore: ["=bob"] }]);
  client.receive({ type: "directory", people: [{ ...BOB, name: "robert" }], apps: [] });
  expect([isIgnored(client.state, "robert", "bob"), isIgnored(client.state, "bob", "other")]).toEqual([
    true,
    false,
  ]);
  expect(client.messages()[0]?.reactions).toEqual({ "👍": ["robert"] });
});

test("the settings that a browser has kept go to a node that has none", () => {
  const client = new TestClient();
  client.node.notify.zone = "UTC";
  const sent = client.startAsMember({
    lists: { ...emptyLists(), ignored: ["bob", "stranger"], keywords: ["oncall"] },
  });
  expect(only("notify", sent).at(-1)).toMatchObject({ words: ["oncall"], ignore: ["=bob"] });
});

test("a keyword counts as a mention", () => {
  const client = started();
  client.submitText("/notify words oncall", "n1");
  client.run(openRoom, "ops");
  client.advance(1500);
  client.answer();
  client.receive(newMessageFrame(2, { text: "who is oncall?" }));
  expect(client.lobby.mentions).toBe(1);
});

test("only guests make lines when they come and go", () => {
  const client = started();
  for (const user of [BOB, { name: "gus", uid: "gus" }])
    client.receive({ type: "user_join", room: "lobby", user, total: 2 });
  expect(client.lobby.timeline.at(-1)).toMatchObject({
    changes: [{ user: { name: "gus" }, kind: "online" }],
  });
  expect(client.state.directory.byUid("bob")?.presence).toBe("online");
});

test("/whois knows a member who is offline", () => {
  const client = started();
  client.submitText("/whois @Bob", "n1");
  expect(client.state.overlay).toEqual({ kind: "person", name: "bob", uid: "bob" });
});
