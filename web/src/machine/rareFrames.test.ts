import { expect, test } from "vitest";
import { TestClient } from "./testClient";

test("toasts tell of a chat that became invite-only and of a sign-in on another device", () => {
  const client = TestClient.inLobby();
  client.receive({ type: "kept" });
  client.receive({ type: "signed_in", device: "phone", address: "10.0.0.7" });
  expect(client.state.toasts.map(({ text }) => text)).toEqual([
    "This chat is invite-only now. You may stay: set a password to come back.",
    "phone (10.0.0.7) has signed in as you.",
  ]);
});
