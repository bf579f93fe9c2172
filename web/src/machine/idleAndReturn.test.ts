/** Tests that the page asks only when something has changed, and how it comes back after a restart. */
import { describe, expect, test } from "vitest";
import type { ClientFrame } from "../protocol/frames";
import { changeDraft } from "./messages/composer";
import { setOverlay } from "./panels/ui";
import { newMessageFrame, ORIGIN, sessionFrame, wireMessage } from "./testClient";
import { entry, only, TestNode } from "./testNode";

const types = (frames: ClientFrame[]) => frames.map(({ type }) => type);
const otherRooms = ({ client }: TestNode) => client.state.otherRooms.map(({ name }) => name);

/** Returns a page that shows the lobby. In `ops`, the messages 5 and 6 are unread, and only 6 is loaded. */
function started(): TestNode {
  const node = new TestNode();
  node.counts = [entry("lobby"), entry("ops", { count: 2, first: wireMessage(5) })];
  node.counted = 6;
  node.messages = [wireMessage(6, { room: "ops" })];
  node.start({ rooms: ["lobby", "ops"], current: "lobby" });
  node.answer(wait(node, 4));
  return node;
}

/** Lets time pass with the bridge's pongs, and returns the requests, which have no answers yet. */
function wait({ client }: TestNode, seconds: number): ClientFrame[] {
  for (let n = 0; n < seconds; n++) {
    client.advance(1000);
    client.receive({ type: "pong", time: 1 });
  }
  return client.takeSent();
}

/** Loses the connection, and returns the pause before the next attempt. */
function lose({ client }: TestNode): number | undefined {
  const effects = client.dispatch({ type: "connection_closed", serial: client.state.connection.serial });
  client.dispatch({ type: "retry_due", serial: client.state.connection.serial });
  return effects.find((effect) => effect.type === "retry_after")?.ms;
}

describe("an idle page", () => {
  test("asks nothing", () => {
    expect(wait(started(), 300)).toEqual([]);
  });

  test("counts again only when its first unread message expires", () => {
    const node = started();
    node.client.receive({ type: "expired", before: wireMessage(5).ts });
    expect(node.answer()).toEqual([]);
    node.client.receive({ type: "expired", before: wireMessage(6).ts });
    expect(node.answer()).toMatchObject([{ type: "unread", room: "ops" }]);
  });

  test("counts again after an edit only if a mention may have changed", () => {
    const node = started();
    let seq = 6;
    const recounts = (n: number, text: string) => {
      seq++;
      const { id } = wireMessage(n);
      const place = { ts: seq * 1000, origin: ORIGIN, seq };
      node.client.receive({ type: "message_update", room: "ops", id, text, edited: place.ts, ...place });
      return node.answer().length;
    };
    const loaded = ["resolved", "mia?", "@mia?", "@mia, again", "nobody"].map((text) => recounts(6, text));
    expect(loaded).toEqual([0, 1, 1, 0, 1]);
    expect([recounts(5, "resolved"), recounts(5, "@room look")]).toEqual([0, 1]);
    node.room("ops").mentions = 1;
    expect(recounts(5, "resolved")).toBe(1);
  });

  test("does not count a room without unread messages when another device reads it", () => {
    const node = started();
    for (const room of ["lobby", "ops"]) node.client.receive({ type: "read", room, since: { [ORIGIN]: 6 } });
    expect(node.answer()).toMatchObject([{ type: "unread", room: "ops" }]);
  });

  test("lists a new room after the node's notice, and a hidden page does when it is shown", () => {
    const node = started();
    node.openRooms = ["tea"];
    node.client.random = 0.5;
    node.client.receive({ type: "rooms_changed" });
    expect(wait(node, 1)).toEqual([]);
    expect(node.answer(wait(node, 1))).toMatchObject([{ type: "browse_rooms", counts: "none" }]);
    expect(otherRooms(node)).toEqual(["tea"]);

    node.openRooms = [];
    node.client.dispatch({ type: "visible", on: false });
    node.client.receive({ type: "rooms_changed" });
    expect(wait(node, 60)).toEqual([]);
    node.client.dispatch({ type: "visible", on: true });
    node.answer();
    expect(otherRooms(node)).toEqual([]);
  });

  test("lists a room only once when a count finds a mention in it", () => {
    const node = started();
    node.openRooms = ["tea"];
    node.client.receive({ type: "rooms_changed" });
    node.answer(wait(node, 3));
    expect(otherRooms(node)).toEqual(["tea"]);

    node.counts.push(entry("tea", { membership: "outside", count: 1, mentions: 1, first: wireMessage(7) }));
    node.client.receive({ type: "unread_changed", room: "tea" });
    node.answer();
    expect(node.client.state.rooms.map(({ name }) => name)).toContain("tea");
    expect(otherRooms(node)).toEqual([]);
  });

  test("asks again if a notice overtakes the list, or if the list is refused for the moment", () => {
    const node = started();
    node.client.receive({ type: "rooms_changed" });
    node.client.receive({ type: "rooms_changed" });
    expect(types(node.answer())).toEqual(["browse_rooms", "browse_rooms"]);
    node.respond = () => ({ type: "error", code: "unavailable", message: "later" });
    node.client.receive({ type: "rooms_changed" });
    node.answer();
    expect(only("browse_rooms", wait(node, 3))).toHaveLength(1);
  });

  test("keeps asking a node that counts, but is too old to tell of new rooms", () => {
    const node = new TestNode();
    node.respond = ({ type }) => {
      if (type === "browse_rooms") return { type: "error", code: "unknown_type", message: "no" };
      return type === "rooms" ? { type: "rooms", rooms: [] } : undefined;
    };
    expect(types(node.start()).slice(-2)).toEqual(["browse_rooms", "rooms"]);
    expect(types(wait(node, 21))).toEqual(["offline_copy", "rooms"]);
  });

  test("gets a current list when the user opens it or types the name of a room", () => {
    const node = started();
    wait(node, 30);
    node.client.run(setOverlay, { kind: "join_room" });
    expect(types(node.answer())).toEqual(["browse_rooms"]);
    wait(node, 30);
    for (const text of ["see #", "see #t"]) node.client.run(changeDraft, text);
    expect(only("browse_rooms", node.answer())).toHaveLength(1);
  });
});

describe("after a restart", () => {
  test("the open room comes first, and the list of rooms some seconds later", () => {
    const node = started();
    node.client.random = 0.5;
    lose(node);
    const sent = node.answer(node.client.signIn(false));
    expect(sent.slice(0, 3)).toMatchObject([{ room: "lobby" }, { type: "unread" }, { room: "ops" }]);
    expect(only("browse_rooms", [...sent, ...wait(node, 4)])).toEqual([]);
    expect(only("browse_rooms", wait(node, 1))).toHaveLength(1);
  });

  test("the open room stays unread until its count has come", () => {
    const node = started();
    lose(node);
    const [join, ...others] = node.client.signIn(false);
    node.answer(join ? [join] : []);
    node.client.receive(newMessageFrame(7));
    expect(node.room("lobby").unread).toBe(1);
    node.answer(others);
    expect(node.room("lobby").jumpTarget).toBe(wireMessage(7).id);
  });

  test("a user who has written without a connection stays at the end of the room", () => {
    const node = started();
    lose(node);
    node.client.submitText("anybody?", "n1");
    node.messages = [wireMessage(7), wireMessage(8)];
    node.answer(node.client.signIn(false));
    expect(node.room("lobby")).toMatchObject({ following: true, jumpTarget: null });
  });

  test("a page whose count is slow neither drops its connection nor asks again", () => {
    const node = started();
    lose(node);
    node.client.dispatch({ type: "connection_opened", serial: node.client.state.connection.serial });
    const [signIn] = node.client.takeSent();
    expect(wait(node, 20)).toEqual([]);
    node.client.receive(sessionFrame(signIn?.re));
    const [join, count] = node.client.takeSent();
    node.answer(join ? [join] : []);
    expect(wait(node, 20)).toEqual([]);
    node.answer(count ? [count] : []);
    expect([types(wait(node, 5)), node.client.state.connection.phase]).toEqual([["offline_copy"], "up"]);
  });

  test("pages spread their return, unless only their own connection broke or they have something to send", () => {
    const node = started();
    node.client.random = 1;
    expect([lose(node), lose(node)]).toEqual([100, 3000]);
    node.client.dispatch({ type: "visible", on: false });
    expect(lose(node)).toBe(10_000);
    node.client.submitText("are you there?", "n1");
    expect(lose(node)).toBe(800);

    const told = started();
    told.client.random = 0.5;
    told.client.receive({ type: "disconnect", reason: "shutting_down", message: "stopping" });
    expect(lose(told)).toBe(1500);
  });

  test("a page that finds the server by polling tries a WebSocket before it loads its rooms, once", () => {
    const node = started();
    const { connection } = node.client.state;
    const hear = () => node.client.dispatch({ type: "connection_data", serial: connection.serial });
    for (let n = 0; n < 5; n++) lose(node);
    expect(connection.transport).toBe("poll");
    hear();
    expect(connection.transport).toBe("ws");
    lose(node);
    hear();
    expect(connection.transport).toBe("poll");
  });

  test("pages spread their counts when the bridge changes nodes, and an older node gets the released request", () => {
    const node = started();
    node.client.random = 0.5;
    node.respond = ({ type }) =>
      type === "rooms"
        ? { type: "rooms", rooms: [] }
        : { type: "error", code: "unknown_type", message: "no" };
    node.client.receive(sessionFrame(undefined));
    expect(only("unread", [...node.answer(), ...wait(node, 1)])).toEqual([]);
    expect(types(node.answer(wait(node, 1)))).toEqual(expect.arrayContaining(["unread", "rooms"]));
  });
});
