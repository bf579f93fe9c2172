import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { lookForRoom } from "./unknownRooms";

/** Returns a client that has just received the list of rooms from an older node. */
function listedClient(): TestClient {
  const client = TestClient.atOlderNode();
  client.receive({ type: "rooms", re: pendingRooms(client) ?? "", rooms: [] });
  return client;
}

const pendingRooms = ({ state }: TestClient) =>
  Object.keys(state.pendingRequests).find((re) => state.pendingRequests[re]?.kind === "rooms");

const mention = (client: TestClient, name: string) => client.run(lookForRoom, name);

/** Advances the clock by `ms`, and returns how often the client has requested the list of rooms meanwhile. */
function countRequests(client: TestClient, ms: number): number {
  client.takeSent();
  client.advance(ms);
  return client.takeSent().filter((frame) => frame.type === "rooms").length;
}

test("at an older node, if a message mentions an unknown room, the client requests the list of rooms soon, and only once", () => {
  const client = listedClient();
  expect(countRequests(client, 5000)).toBe(0);
  expect(mention(client, "ops")).toMatchObject([{ frame: { type: "rooms" } }]);
  expect(mention(client, "plans")).toEqual([]);
  expect(countRequests(client, 1000)).toBe(0);
});

test("at an older node, many unknown rooms do not lead to more than one request in three seconds", () => {
  const client = listedClient();
  mention(client, "ops");
  expect(countRequests(client, 2500)).toBe(0);
  mention(client, "plans");
  expect(countRequests(client, 1000)).toBe(1);
});

test("at an older node, a number and a private room lead to no request", () => {
  const client = listedClient();
  client.advance(5000);
  for (const name of ["12", "&leads"]) mention(client, name);
  expect(countRequests(client, 1000)).toBe(0);
});

test("the web app looks up 100 names at most, and none without a connection", () => {
  const client = TestClient.member();
  client.loseConnection();
  expect(mention(client, "ops")).toEqual([]);
  client.connect();
  for (let n = 0; n <= 100; n++) mention(client, `room${n}`);
  expect(client.answer()).toHaveLength(100);
});
