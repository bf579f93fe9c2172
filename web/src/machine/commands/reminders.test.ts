import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { MY_UID, only, wireMessage } from "../testFrames";

test("/remind with a text sends a note to the user, and sets the reminder for that note", () => {
  const client = TestClient.member([wireMessage(1)]);
  client.submitText("/remind 20m check the replica", "n1");
  const requests = client.answer();
  expect(only("send", requests)).toMatchObject([{ room: "@mia", text: "check the replica" }]);
  expect(only("save", requests)).toMatchObject([
    { id: `${MY_UID}.n1`, remind_at: (client.now + 20 * 60_000) * 1000 },
  ]);
});
