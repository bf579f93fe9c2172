/** Tests that the web app asks only when something has changed, and how it comes back after a restart. */
import { describe, expect, test } from "vitest";
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { changeDraft } from "./messages/composer";
import { setOverlay } from "./panels/ui";
import { entry, newMessageFrame, only, ORIGIN, sessionFrame, wireMessage } from "./testFrames";
import { TestClient } from "./testClient";

const types = (frames: ClientFrame[]) => frames.map(({ type }) => type);
const otherRooms = (client: TestClient) => client.state.otherRooms.map(({ name }) => name);

/** Returns a tab that shows the lobby. In `ops`, the messages 5 and 6 are unread, and only 6 is loaded. */
function started(): TestClient {
  const client = new TestClient();
  client.node.counts = [entry("lobby"), entry("ops", { count: 2, first: wireMessage(5) })];
  client.node.seq = 6;
  client.node.messages = [wireMessage(6, { room: "ops" })];
  client.startAsMember({ rooms: ["lobby", "ops"], current: "lobby" });
  client.answer(wait(client, 4));
  return client;
}

/** Lets time pass with the bridge's pongs, and returns the requests, which have no answers yet. */
function wait(client: TestClient, seconds: number): ClientFrame[] {
  for (let n = 0; n < seconds; n++) {
    client.advance(1000);
    client.receive({ type: "pong", time: 1 });
  }
  return client.takeSent();
}

/** Loses the connection, and returns the pause before the next attempt. */
function lose(client: TestClient): number | undefined {
  const effects = client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
  return effects.find((effect) => effect.type === "retry_after")?.ms;
}

describe("an idle tab", () => {
  test("asks nothing", () => {
    expect(wait(started(), 300)).toEqual([]);
  });

  test("counts again only when its first unread message expires", () => {
    const client = started();
    client.receive({ type: "expired", before: wireMessage(5).ts });
    expect(client.answer()).toEqual([]);
    client.receive({ type: "expired", before: wireMessage(6).ts });
    expect(client.answer()).toMatchObject([{ type: "unread", room: "ops" }]);
  });

  test("counts again after an edit only if a mention may have changed", () => {
    const client = started();
    let seq = 6;
    const recounts = (n: number, text: string) => {
      seq++;
      const { id } = wireMessage(n);
      const place = { ts: seq * 1000, origin: ORIGIN, seq };
      client.receive({ type: "message_update", room: "ops", id, text, edited: place.ts, ...place });
      return client.answer().length;
    };
    const loaded = ["resolved", "mia?", "@mia?", "@mia, again", "nobody"].map((text) => recounts(6, text));
    expect(loaded).toEqual([0, 1, 1, 0, 1]);
    expect([recounts(5, "resolved"), recounts(5, "@room look")]).toEqual([0, 1]);
    client.room("ops").mentions = 1;
    expect(recounts(5, "resolved")).toBe(1);
  });

  test("does not count a room without unread messages when another device reads it", () => {
    const client = started();
    for (const room of ["lobby", "ops"]) client.receive({ type: "read", room, since: { [ORIGIN]: 6 } });
    expect(client.answer()).toMatchObject([{ type: "unread", room: "ops" }]);
  });

  test("lists a new room after the node's notice, and a hidden tab does when it is shown", () => {
    const client = started();
    client.node.room("tea");
    client.random = 0.5;
    client.receive({ type: "rooms_changed" });
    expect(wait(client, 1)).toEqual([]);
    expect(client.answer(wait(client, 1))).toMatchObject([{ type: "browse_rooms", counts: "none" }]);
    expect(otherRooms(client)).toEqual(["tea"]);

    client.node.rooms.delete("tea");
    client.dispatch({ type: "visible", on: false });
    client.receive({ type: "rooms_changed" });
    expect(wait(client, 60)).toEqual([]);
    client.dispatch({ type: "visible", on: true });
    client.answer();
    expect(otherRooms(client)).toEqual([]);
  });

  test("lists a room only once when a count finds a mention in it", () => {
    const client = started();
    client.node.room("tea");
    client.receive({ type: "rooms_changed" });
    client.answer(wait(client, 3));
    expect(otherRooms(client)).toEqual(["tea"]);

    client.node.counts.push(
      entry("tea", { membership: "outside", count: 1, mentions: 1, first: wireMessage(7) }),
    );
    client.receive({ type: "unread_changed", room: "tea" });
    client.answer();
    expect(client.state.rooms.map(({ name }) => name)).toContain("tea");
    expect(otherRooms(client)).toEqual([]);
  });

  test("asks again if a notice overtakes the list, or if the list is refused for the moment", () => {
    const client = started();
    client.receive({ type: "rooms_changed" });
    client.receive({ type: "rooms_changed" });
    expect(types(client.answer())).toEqual(["browse_rooms", "browse_rooms"]);
    client.node.refuse("browse_rooms", "unavailable");
    client.receive({ type: "rooms_changed" });
    client.answer();
    expect(only("browse_rooms", wait(client, 3))).toHaveLength(1);
  });

  test("gets a current list when the user opens it or types the name of a room", () => {
    const client = started();
    wait(client, 30);
    client.run(setOverlay, { kind: "join_room" });
    expect(types(client.answer())).toEqual(["browse_rooms"]);
    wait(client, 30);
    for (const text of ["see #", "see #t"]) client.run(changeDraft, text);
    expect(only("browse_rooms", client.answer())).toHaveLength(1);
  });
});

describe("after a restart", () => {
  test("the open room comes first, and the list of rooms some seconds later", () => {
    const client = started();
    client.random = 0.5;
    lose(client);
    const sent = client.connect();
    expect(sent.slice(0, 3)).toMatchObject([
      { room: "lobby" },
      { type: "unread" },
      { type: "urgent_messages" },
    ]);
    expect(only("browse_rooms", [...sent, ...wait(client, 4)])).toEqual([]);
    expect(only("browse_rooms", wait(client, 1))).toHaveLength(1);
  });

  test("a large chat's other rooms are listed minutes later, or when the user looks for one", () => {
    const client = started();
    client.state.onDemand.lacksRooms = true;
    client.random = 0.5;
    lose(client);
    expect(only("browse_rooms", [...client.connect(), ...wait(client, 60)])).toEqual([]);
    client.run(setOverlay, { kind: "switcher" });
    expect(only("browse_rooms", client.takeSent())).toHaveLength(1);
  });

  test("they are listed at once if the partner of a closed conversation has lost their name", () => {
    const client = started();
    client.state.onDemand.lacksRooms = true;
    client.random = 0.5;
    lose(client);
    client.node.counts.push(entry("@=uidbob"));
    expect(only("browse_rooms", client.connect())).toHaveLength(1);
  });

  test("the open room stays unread until its count has come", () => {
    const client = started();
    lose(client);
    const [join, ...others] = client.signIn();
    client.answer(join ? [join] : []);
    client.receive(newMessageFrame(7));
    expect(client.room("lobby").unread).toBe(1);
    client.answer(others);
    expect(client.room("lobby").reading.jumpTarget).toBe(wireMessage(7).id);
  });

  test("a user who has written without a connection stays at the end of the room", () => {
    const client = started();
    lose(client);
    client.submitText("anybody?", "n1");
    client.node.messages = [wireMessage(7), wireMessage(8)];
    client.connect();
    expect(client.room("lobby")).toMatchObject({ reading: { following: true, jumpTarget: null } });
  });

  test("a tab whose count is slow neither drops its connection nor asks again", () => {
    const client = started();
    lose(client);
    client.dispatch({ type: "connection_opened", serial: client.state.connection.serial });
    const [signIn] = client.takeSent();
    expect(wait(client, 20)).toEqual([]);
    client.receive({ ...sessionFrame(signIn?.re), guest: false } as ServerFrame);
    const [join, count] = client.takeSent();
    client.answer(join ? [join] : []);
    expect(wait(client, 20)).toEqual([]);
    client.answer(count ? [count] : []);
    expect([types(wait(client, 5)), client.state.connection.phase]).toEqual([["offline_copy"], "up"]);
  });

  test("tabs spread their return, unless only their own connection broke or they have something to send", () => {
    const client = started();
    client.random = 1;
    expect([lose(client), lose(client)]).toEqual([100, 3000]);
    client.dispatch({ type: "visible", on: false });
    expect(lose(client)).toBe(10_000);
    client.submitText("are you there?", "n1");
    expect(lose(client)).toBe(800);

    const told = started();
    told.random = 0.5;
    told.receive({ type: "disconnect", reason: "shutting_down", message: "stopping" });
    expect(lose(told)).toBe(1500);
  });

  test("tabs spread their counts when the bridge changes nodes", () => {
    const client = started();
    client.random = 0.5;
    client.receive({ ...sessionFrame(undefined), guest: false } as ServerFrame);
    expect(only("unread", [...client.answer(), ...wait(client, 1)])).toEqual([]);
    expect(types(client.answer(wait(client, 1)))).toContain("unread");
  });
});
