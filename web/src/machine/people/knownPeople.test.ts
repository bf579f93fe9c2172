import { expect, test } from "vitest";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { knownPeople } from "./knownPeople";

test("the user's notes do not make them one of the other people", () => {
  const client = TestClient.member();
  client.run(openRoom, "@mia");
  expect(knownPeople(client.state).map(({ name }) => name)).not.toContain("mia");
});
