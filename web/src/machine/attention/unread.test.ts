import { describe, expect, test } from "vitest";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { onScrolled } from "./unread";
import { newMessageFrame, ORIGIN, roomFrame, wireMessage } from "../testFrames";

/** Returns a client whose user has just seen message 2. The client has not told the server yet. */
function clientWithWaitingMarker(): TestClient {
  const client = TestClient.inLobby([wireMessage(1)]);
  client.advance(1500);
  client.takeSent();
  client.receive(newMessageFrame(2));
  return client;
}

/** Waits until the read markers are due, and returns the sequence number of each. */
function sentMarkers(client: TestClient): (number | undefined)[] {
  client.advance(1500);
  return client.takeSent().flatMap((frame) => (frame.type === "read" ? [frame.since[ORIGIN]] : []));
}

describe("a read marker that waits to be sent", () => {
  test.each<[string, (client: TestClient) => void]>([
    ["opened another room", (client) => client.run(openRoom, "ops")],
    ["hidden the tab", (client) => client.dispatch({ type: "visible", on: false })],
    ["scrolled up", (client) => client.run(onScrolled, "lobby", false)],
  ])("does not cover a message that arrives after the user has %s", (_, lookAway) => {
    const client = clientWithWaitingMarker();
    lookAway(client);
    client.receive(newMessageFrame(3));
    expect(sentMarkers(client)).toEqual([2]);
    expect(client.lobby.unread).toBe(1);
  });

  test("does not cover a message that the hidden tab fetches after a reconnect", () => {
    const client = clientWithWaitingMarker();
    client.dispatch({ type: "visible", on: false });
    client.loseConnection();
    const join = client.connect("join").find((frame) => frame.type === "join");
    client.receive(roomFrame(join?.re, [wireMessage(3)], { since: { [ORIGIN]: 3 } }));
    expect(sentMarkers(client)).toEqual([2]);
  });

  test("covers a later change of a read message, so that the other tabs count the whole room as read", () => {
    const client = clientWithWaitingMarker();
    client.run(openRoom, "ops");
    const deletion = { room: "lobby", id: "bob.1", ts: 9, origin: ORIGIN, seq: 3, deleted: true };
    client.receive({ type: "message_update", ...deletion });
    expect(sentMarkers(client)).toEqual([3]);
  });
});
