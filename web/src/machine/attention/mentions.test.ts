import { describe, expect, test } from "vitest";
import { findMentionsOf } from "../../text/findMentions";
import { notifiesUser, unseenCount } from "./mentions";
import { toggleIgnore, toggleMute } from "../rooms/muting";
import { onNotifyPermission } from "./notifications";
import { openRoom } from "../rooms/rooms";
import { toggleSound } from "../panels/settings";
import { findRoom, unreadCount } from "../model/state";
import { TestClient } from "../testClient";
import { MY_UID, newMessageFrame, sessionFrame, wireMessage, BOB } from "../testFrames";
import { ignoredName } from "./ignoring";

/** Returns a client that has joined the lobby, and whose user is looking at another room. */
function clientInOtherRoom(): TestClient {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.run(openRoom, "ops");
  return client;
}

test.each([
  [{ text: "hello @mia" }, 1],
  [{ text: "@here checkout is down" }, 1],
  [{ text: "thanks, @everyone!" }, 1],
  [{ text: "yes", reply_to: `${MY_UID}.1` }, 0],
  [{ text: "yes", reply_to: "bob.1" }, 0],
  [{ text: "all here in the room" }, 0],
])("the message %j makes %i mentions", (fields, mentions) => {
  const client = clientInOtherRoom();
  client.receive(newMessageFrame(2, fields));
  expect([unseenCount(client.state), client.lobby.unread]).toEqual([mentions, "reply_to" in fields ? 0 : 1]);
});

test.each([
  ["@กิ่งครับ one", true],
  ["กิ่ง: two", true],
  ["`กิ่ง` three", false],
  ["@กา four", false],
])("%j mentions a user with a Thai name: %s", (text, isMention) => {
  const client = TestClient.inLobby();
  client.receive({ ...sessionFrame(undefined), user: "กิ่ง" });
  expect(notifiesUser(client.state, text)).toBe(isMention);
});

describe("the former name of a member", () => {
  const becomeMaria = { type: "renamed", uid: MY_UID, from: "mia", to: "maria" } as const;

  test("a message with the former name from the `session` frame counts as a mention", () => {
    const client = clientInOtherRoom();
    client.receive({ ...sessionFrame(undefined), former: "Marie" });
    client.run(onNotifyPermission, "on");
    client.run(toggleMute, client.lobby);
    client.receive(newMessageFrame(2, { text: "marienkirche" }));
    const effects = client.receive(newMessageFrame(3, { text: "ask @marie" }));
    expect(effects.map((effect) => effect.type)).toContain("notify");
    expect([client.lobby.mentions, unreadCount(client.state, client.lobby)]).toEqual([1, 1]);
  });

  test("after a renaming, the name before counts for members, but not for guests", () => {
    for (const [guest, mentions] of [
      [false, 2],
      [true, 1],
    ] as const) {
      const client = clientInOtherRoom();
      client.receive({ ...sessionFrame(undefined), guest });
      // The renamed user gets this frame twice: once like everybody in the room, and once directly.
      client.receive(becomeMaria);
      client.receive(becomeMaria);
      client.receive(newMessageFrame(2, { text: "@mia?" }));
      client.receive(newMessageFrame(3, { text: "@maria?" }));
      expect(client.lobby.mentions).toEqual(mentions);
    }
  });

  test("both names are found in a text, and each place only once", () => {
    expect(findMentionsOf(["ann", "Ann", "bob"], "@bob and ann, bobby")).toEqual([
      { from: 0, to: 4 },
      { from: 9, to: 12 },
    ]);
  });
});

test("in a muted room, only mentions count as unread and play a sound", () => {
  const client = clientInOtherRoom();
  client.run(toggleSound);
  client.run(toggleMute, client.lobby);
  expect(client.receive(newMessageFrame(2)).map((effect) => effect.type)).not.toContain("play_sound");
  expect(client.receive(newMessageFrame(3, { text: "@mia" })).map((effect) => effect.type)).toContain(
    "play_sound",
  );
  expect([unreadCount(client.state, client.lobby), client.lobby.unread]).toEqual([1, 2]);
  client.run(toggleMute, client.lobby);
  expect(unreadCount(client.state, client.lobby)).toBe(2);
});

describe("an ignored person", () => {
  const ignore = (client: TestClient, name: string) => client.run(toggleIgnore, name);

  test("an ignored person causes no unread count, alert, typing indicator or new conversation", () => {
    const client = clientInOtherRoom();
    client.run(onNotifyPermission, "on");
    ignore(client, "Bob");
    client.receive({ type: "typing", room: "lobby", user: "bob", uid: "bob", on: true });
    const effects = [newMessageFrame(2, { text: "@mia" }), newMessageFrame(3, { room: "@bob" })].flatMap(
      (frame) => client.receive(frame),
    );
    expect(effects.map((effect) => effect.type)).toEqual([]);
    expect([client.lobby.unread, client.lobby.typing, unseenCount(client.state)]).toEqual([0, [], 0]);
    expect(findRoom(client.state, "@bob")).toBeUndefined();
    // The message is hidden but not deleted, so that it reappears if the user stops ignoring its author.
    expect(client.texts()).toEqual(["m1", "@mia"]);
  });

  test("/ignore accepts a name with or without @, and shows the result", () => {
    const client = TestClient.inLobby();
    client.submitText("/ignore @Bob", "n1");
    expect(client.lobby.note?.text).toContain("Messages of Bob are hidden.");
    client.submitText("/ignore", "n2");
    expect(client.lobby.note?.text).toBe("Ignored: bob. /ignore NAME shows a person again.");
    client.submitText("/ignore mia", "n3");
    expect(client.lobby.note).toEqual({ text: "That is you.", tone: "warn" });
    client.submitText("/ignore bob", "n4");
    expect(client.state.lists.ignored).toEqual([]);
  });
});

test("a guest is ignored by uid and name, and a stranger by name", () => {
  const client = TestClient.member();
  client.receive({ type: "directory", people: [{ ...BOB, guest: true }], apps: [] });
  client.run(openRoom, "@lena");
  for (const name of ["Bob", "Gus"]) client.run(toggleIgnore, name);
  const { ignored } = client.state.lists;
  expect([ignored, client.state.current]).toEqual([["=bob bob", "gus"], "@lena"]);
  expect([...ignored, "=gone eve"].map((entry) => ignoredName(client.state, entry))).toEqual([
    "bob",
    "gus",
    "eve",
  ]);
});
