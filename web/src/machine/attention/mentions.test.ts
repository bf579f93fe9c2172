import { describe, expect, test } from "vitest";
import type { Frame } from "../../protocol/frames";
import { findMentionsOf } from "../../text/findMentions";
import "../../text/plainText";
import { jumpToMessage } from "../rooms/jump";
import { unseenCount, clearMentions } from "./mentions";
import { toggleIgnore, toggleMute, recheckMentions } from "../rooms/muting";
import { onNotifyPermission } from "./notifications";
import { leaveRoom, openRoom } from "../rooms/rooms";
import { toggleSound } from "../panels/settings";
import { findRoom, unseenMentions, unreadCount } from "../model/state";
import {
  newMessageFrame,
  MY_UID,
  ORIGIN,
  TestClient,
  roomFrame,
  sessionFrame,
  wireMessage,
} from "../testClient";

/** Returns a client that has joined the lobby, and whose user is looking at another room. */
function clientInOtherRoom(): TestClient {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.run(openRoom, "ops");
  return client;
}

const lobbyMentions = (client: TestClient) => unseenMentions(client.state, "lobby");

describe("unseen mentions", () => {
  test("a mention stays unseen until it was in view, even if the user has read newer messages", () => {
    const client = clientInOtherRoom();
    client.receive(newMessageFrame(2, { text: "hello @mia" }));
    client.receive(newMessageFrame(3));
    expect([unseenCount(client.state), client.lobby.unread]).toEqual([1, 2]);
    client.run(openRoom, "lobby");
    expect([lobbyMentions(client), client.lobby.unread]).toEqual([["bob.2"], 0]);
    client.run(leaveRoom, "lobby");
    expect(lobbyMentions(client)).toEqual(["bob.2"]);
    client.run(clearMentions, "lobby", ["bob.2"]);
    expect(unseenCount(client.state)).toBe(0);
  });

  test("the client saves a mention, and removes it together with its message or room", () => {
    const client = clientInOtherRoom();
    const [saved] = client
      .receive(newMessageFrame(2, { text: "@mia" }))
      .filter((effect) => effect.type === "save_value");
    expect(saved).toEqual({ type: "save_value", key: "mentions", value: '["lobby bob.2"]' });
    client.receive({
      type: "message_update",
      room: "lobby",
      id: "bob.2",
      ts: 9000,
      origin: "n1-a",
      seq: 9,
      deleted: true,
    });
    expect(lobbyMentions(client)).toEqual([]);

    client.receive(newMessageFrame(4, { text: "@mia" }));
    client.run(leaveRoom, "lobby");
    client.receive({ type: "rooms", rooms: [] });
    expect(lobbyMentions(client)).toEqual([]);
  });

  test("the client removes a mention whose message was deleted during a connection loss", () => {
    const deletion = { room: "lobby", id: "bob.2", ts: 9000, origin: ORIGIN, seq: 9, deleted: true };
    const message = wireMessage(2, { text: "", deleted: true });
    for (const response of [{ updates: [deletion] }, { messages: [message] }]) {
      const client = clientInOtherRoom();
      client.receive(newMessageFrame(2, { text: "@mia" }));
      client.loseConnection();
      const join = client.connect().find((frame) => frame.type === "join" && frame.room === "lobby");
      expect(lobbyMentions(client)).toEqual(["bob.2"]);
      client.receive(roomFrame(join?.re, [], response));
      expect(lobbyMentions(client)).toEqual([]);
    }
  });

  test("the client removes a mention if its message no longer exists, but not after a temporary error", () => {
    const client = clientInOtherRoom();
    client.state.lists.mentions = ["lobby gone.1"];
    for (const [code, left] of [
      ["unavailable", ["gone.1"]],
      ["no_such_message", []],
    ] as const) {
      client.run(jumpToMessage, "lobby", "gone.1");
      const request = client.takeSent().find((frame) => frame.type === "history");
      client.receive({ type: "error", re: request?.re ?? 0, code, message: code });
      expect(lobbyMentions(client)).toEqual(left);
    }
  });

  test("when the user reads the room in another client, only the last used tab removes its mentions", () => {
    const client = clientInOtherRoom();
    client.receive(newMessageFrame(2, { text: "@mia" }));
    const read = { type: "read", room: "lobby", since: { ...client.lobby.since } } as const;
    client.dispatch({ type: "tab_changed", change: { kind: "active_tab", tab: "other" } });
    client.receive(read);
    expect(lobbyMentions(client)).toEqual(["bob.2"]);
    client.dispatch({ type: "tab_used" });
    client.receive(read);
    expect(lobbyMentions(client)).toEqual([]);
  });
});

describe("the former name of a member", () => {
  const becomeMaria = { type: "renamed", uid: MY_UID, from: "mia", to: "maria" } as const;

  test("a message with the former name from the `session` frame counts as a mention", () => {
    const client = clientInOtherRoom();
    client.receive({ ...(sessionFrame(undefined) as Frame<"session">), former: "Marie" });
    client.run(onNotifyPermission, "on");
    client.run(toggleMute, client.lobby);
    client.receive(newMessageFrame(2, { text: "marienkirche" }));
    const effects = client.receive(newMessageFrame(3, { text: "ask @marie" }));
    expect(effects.map((effect) => effect.type)).toContain("notify");
    expect([lobbyMentions(client), unreadCount(client.state, client.lobby)]).toEqual([["bob.3"], 1]);
  });

  test("after a renaming, the name before counts for members, but not for guests", () => {
    for (const [guest, mentions] of [
      [false, ["bob.2", "bob.3"]],
      [true, ["bob.3"]],
    ] as const) {
      const client = clientInOtherRoom();
      client.receive({ ...(sessionFrame(undefined) as Frame<"session">), guest });
      // The renamed user gets this frame twice: once like everybody in the room, and once directly.
      client.receive(becomeMaria);
      client.receive(becomeMaria);
      client.receive(newMessageFrame(2, { text: "@mia?" }));
      client.receive(newMessageFrame(3, { text: "@maria?" }));
      expect(lobbyMentions(client)).toEqual(mentions);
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

  test("ignoring a person subtracts only their messages from the unread count", () => {
    const client = clientInOtherRoom();
    client.receive(newMessageFrame(2, { text: "@mia" }));
    client.receive(newMessageFrame(3, { from: "ann", uid: "ann", id: "ann.3" }));
    client.receive(newMessageFrame(4, { from: "mia", uid: MY_UID, id: "mia.4" }));
    client.receive(newMessageFrame(5));
    ignore(client, "bob");
    expect([client.lobby.unread, client.lobby.firstUnread, unseenCount(client.state)]).toEqual([
      1,
      "ann.3",
      0,
    ]);
  });

  test("/ignore accepts a name with or without @, and shows the result", () => {
    const client = TestClient.inLobby();
    client.submitText("/ignore @Bob", "n1");
    expect(client.lobby.note?.text).toContain("Messages of Bob are hidden.");
    client.submitText("/ignore", "n2");
    expect(client.lobby.note?.text).toBe("Ignored: bob. /ignore NAME ends it.");
    client.submitText("/ignore mia", "n3");
    expect(client.lobby.note).toEqual({ text: "That is you.", tone: "warn" });
    client.submitText("/ignore bob", "n4");
    expect(client.state.lists.ignored).toEqual([]);
  });
});

test("`recheckMentions` removes messages that do not contain the user's name", () => {
  const client = clientInOtherRoom();
  client.receive(newMessageFrame(2, { text: "hello @mia" }));
  client.state.lists.mentions.push("lobby bob.1");
  client.run(recheckMentions);
  expect(lobbyMentions(client)).toEqual(["bob.2"]);
});
