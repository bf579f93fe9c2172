import { expect, test } from "vitest";
import { openMessageLink } from "../rooms/jump";
import { TestClient } from "../testClient";
import { MY_UID, only, wireMessage } from "../testFrames";
import { connectionState } from "./connection";
import { chooseName } from "./session";

test("the web app starts with the saved settings", () => {
  const client = new TestClient();
  const settings = { theme: "dark", sound: true, foldsReplies: false, activeTab: "B" } as const;
  client.start({ ...settings, name: "mia", member: "mia", uid: MY_UID, storesCopy: false });
  expect(client.state).toMatchObject({
    ...settings,
    name: null,
    formerUid: MY_UID,
    offline: { isWanted: false },
  });
});

test("a tab that has to poll never tries a WebSocket", () => {
  const client = new TestClient();
  expect(
    client.dispatch({
      type: "started",
      tab: "",
      savedState: TestClient.emptySavedState(),
      pollOnly: true,
      room: null,
      isSecure: true,
    }),
  ).toEqual([]);
  expect(client.run(chooseName, "mia")).toMatchObject([{ type: "open", transport: "poll" }]);
  client.loseConnection();
  client.connect();
  client.advance(5000);
  client.dispatch({ type: "socket_probe_succeeded", greeting: null });
  expect(client.effects).not.toContainEqual({ type: "probe_socket" });
  expect(connectionState(client.state.connection)).toBe("polling");
});

test.each([
  [[], 1],
  [["ops"], 0],
])("with the saved rooms %j, a link to ops asks for %i memberships", (rooms, count) => {
  const client = new TestClient();
  expect(only("add_member", client.startAsMember({ rooms, current: "OPS" }))).toHaveLength(count);
  expect(client.saved).toMatchObject({ name: "mia", uid: MY_UID, current: "ops", rooms: '["ops"]' });
});

test.each([
  [null, [], "general"],
  ["lobby", [], "lobby"],
  [null, [wireMessage(1)], "lobby"],
])("only a new device with an empty lobby goes to the team's first room (%#)", (current, messages, shown) => {
  const client = new TestClient();
  client.node.messages = messages;
  client.node.override("team", () => ({ type: "team", rooms: ["unjoined", "general"], exposed: true }));
  client.startAsMember({ rooms: ["lobby", "general"], current });
  expect(client.state).toMatchObject({
    current: shown,
    isRoomUnchosen: false,
    team: { exposed: true, welcome: false },
  });
});

test("a link to a message waits for the session, and is opened once", () => {
  const client = new TestClient();
  client.node.messages = [wireMessage(1, { room: "ops" })];
  expect(client.run(openMessageLink, "bob.1")).toEqual([]);
  client.startAsMember();
  expect([client.room(), client.state.linkedMessage]).toMatchObject([
    { name: "ops", reading: { jumpTarget: "bob.1", jumpedTo: "bob.1" } },
    null,
  ]);
});
