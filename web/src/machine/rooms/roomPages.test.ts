/** Tests that the web app reads long lists of rooms, people and devices to their end. */
import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import { requestAnswer, ask } from "../people/accountRequests";
import { TestClient } from "../testClient";

const FITTING_ROOMS = 6_000;

const listed = (room: string) => ({
  room,
  topic: "",
  total: 0,
  private: false,
  joined: false,
  last: 1,
  unread: 0,
});
const otherRooms = (client: TestClient) => client.state.otherRooms.map(({ name }) => name);

/** Returns the id of the request that the web app has just sent, which must have these fields. */
function sent(client: TestClient, fields: object): number {
  const frame = client.takeSent().at(-1);
  expect(frame).toMatchObject(fields);
  return Number(frame?.re);
}

function afterCutList(): TestClient {
  const client = TestClient.atOlderNode();
  client.receive({
    type: "rooms",
    rooms: Array.from({ length: FITTING_ROOMS }, (_, n) => listed(`cut-${n}`)),
  });
  return client;
}

test("an older node's list of rooms that may be cut is read in pages", () => {
  const client = afterCutList();
  client.receive({
    type: "rooms_page",
    re: sent(client, { type: "list_rooms" }),
    rooms: [listed("a")],
    next: "a",
  });
  client.receive({
    type: "rooms_page",
    re: sent(client, { type: "list_rooms", after: "a" }),
    rooms: [listed("b")],
  });
  expect(otherRooms(client)).toEqual(["a", "b"]);
});

test("an older node still lists the rooms that fit", () => {
  const client = afterCutList();
  client.receive({
    type: "error",
    re: sent(client, { type: "list_rooms" }),
    code: "unknown_type",
    message: "no",
  });
  expect(otherRooms(client)).toHaveLength(FITTING_ROOMS);
});

test("people who do not fit into a line are read in pages, and sorted by rank", () => {
  const client = TestClient.inLobby();
  const answers: ServerFrame[] = [];
  client.run(requestAnswer, { type: "people" }, (answer) => answers.push(answer));
  client.receive({
    type: "error",
    re: sent(client, { type: "people" }),
    code: "line_too_long",
    message: "long",
  });
  const gus = { name: "gus", uid: "a", seen: 2 };
  const olga = { name: "olga", uid: "b", seen: 1, rank: "owner" as const };
  const page = { type: "people_page", access: "open" } as const;
  client.receive({ ...page, re: sent(client, { type: "list_people" }), people: [gus], next: "a" });
  client.receive({ ...page, re: sent(client, { type: "list_people", after: "a" }), people: [olga] });
  expect(answers).toEqual([{ type: "people", people: [olga, gus] }]);
});

const device = (name: string, seen: number) => ({ device: name, name, address: "192.0.2.1", seen, since: 1 });

test("devices are read in pages, and this one comes first", () => {
  const client = TestClient.inLobby();
  const answers: ServerFrame[] = [];
  client.run(requestAnswer, { type: "devices" }, (answer) => answers.push(answer));
  const a = device("a", 5);
  const b = device("b", 9);
  const c = { ...device("c", 7), this: true };
  const page = { type: "devices_page", undo_until: 99 } as const;
  client.receive({ ...page, re: sent(client, { type: "list_devices" }), devices: [a, b], next: "b" });
  client.receive({ ...page, re: sent(client, { type: "list_devices", after: "b" }), devices: [c] });
  expect(answers).toEqual([{ type: "devices", devices: [c, b, a], undo_until: 99 }]);
});

test("an older node is asked for all devices at once", () => {
  const client = TestClient.inLobby();
  const answers: ServerFrame[] = [];
  client.run(requestAnswer, { type: "devices" }, (answer) => answers.push(answer));
  const refusal = { type: "error", code: "unknown_type", message: "no" } as const;
  client.receive({ ...refusal, re: sent(client, { type: "list_devices" }) });
  client.receive({ type: "devices", re: sent(client, { type: "devices" }), devices: [device("a", 5)] });
  expect(answers).toMatchObject([{ type: "devices", devices: [device("a", 5)] }]);
});

test.each([
  ["people", "list_people"],
  ["devices", "list_devices"],
  ["ways_in", "ways_in"],
] as const)("a refused page of %s reaches the dialog", async (type, page) => {
  const client = TestClient.member();
  client.node.refuse("people", "line_too_long");
  client.node.refuse(page, "forbidden");
  const answer = ask(client.run, type, { type });
  client.answer();
  expect(await answer).toMatchObject({ code: "forbidden" });
});
