/** Tests of the rooms that the user has joined on other devices, and of the notice that somebody has muted the user. */
import { expect, test } from "vitest";
import { TestClient } from "../testClient";

test("a room that the user joins on another device opens in the background", () => {
  const client = TestClient.inLobby();
  client.receive({ type: "joined", room: "ops" });
  expect(client.takeSent()).toContainEqual(expect.objectContaining({ type: "join", room: "ops" }));
  expect(client.state.current).toBe("lobby");
  expect(client.roomNames()).toEqual(["lobby", "ops"]);
});

test("somebody who is muted reads until when, where and why", () => {
  const client = TestClient.inLobby();
  const until = (client.now + 300_000) * 1000;
  client.receive({ type: "muted", room: "&leads", until, why: "spam" });
  client.receive({ type: "muted" });
  const [muted, ended] = client.state.toasts.map(({ text }) => text);
  expect(muted).toMatch(/^You are silenced in &leads until .+: you can read, but not write \(spam\)\.$/);
  expect(ended).toBe("You can write again.");
});
