/** Tests that the web app reads long lists of rooms, people and devices to their end. */
import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import { requestAnswer, ask } from "../people/accountRequests";
import { TestClient } from "../testClient";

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

test("the list of rooms is read in pages", () => {
  const client = TestClient.inLobby();
  client.receive({ type: "rooms_changed" });
  client.receive({
    type: "rooms_page",
    re: sent(client, { type: "browse_rooms" }),
    rooms: [listed("a")],
    next: "a",
  });
  client.receive({
    type: "rooms_page",
    re: sent(client, { type: "browse_rooms", after: "a" }),
    rooms: [listed("b")],
  });
  expect(otherRooms(client)).toEqual(["a", "b"]);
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
