import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { lookForRoom } from "./unknownRooms";

const mention = (client: TestClient, name: string) => client.run(lookForRoom, name);

test("a number leads to no request", () => {
  expect(mention(TestClient.member(), "12")).toEqual([]);
});

test("the web app looks up 100 names at most, and none without a connection", () => {
  const client = TestClient.member();
  client.loseConnection();
  expect(mention(client, "ops")).toEqual([]);
  client.connect();
  for (let n = 0; n <= 100; n++) mention(client, `room${n}`);
  expect(client.answer()).toHaveLength(100);
});
