/** Tests that mentions from the time of a failover alert, also where the web app gets only their number. */
import { expect, test, vi } from "vitest";
import { TestClient } from "../testClient";
import { BOB, entry, MY_UID, wireMessage } from "../testFrames";

/** Returns the texts of the notifications that a new connection causes, after the node has changed. */
function notifiedAfter(change: (client: TestClient) => void): string[] {
  const client = new TestClient();
  const dispatch = vi.spyOn(client, "dispatch");
  client.node.counts = [entry("lobby"), entry("old", { membership: "outside", count: 1, mentions: 1 })];
  client.startAsMember({ notify: "on" });
  client.settle();
  client.dispatch({ type: "visible", on: false });
  client.loseConnection();
  change(client);
  client.connect();
  client.settle();
  const effects = dispatch.mock.results.flatMap((result) => (result.type === "return" ? result.value : []));
  return effects.flatMap((effect) => (effect.type === "notify" ? `${effect.title}: ${effect.body}` : []));
}

test("mentions that the web app has counted before alert neither at its start nor later", () => {
  expect(notifiedAfter(() => undefined)).toEqual([]);
});

test("a conversation that has begun meanwhile alerts once", () => {
  const conversation = entry("@bob", { people: [BOB], count: 2, mentions: 2 });
  expect(notifiedAfter(({ node }) => node.counts.push(conversation))).toEqual(["bob: 2 new messages"]);
});

test("a mention in a room that the user is not in alerts once", () => {
  const room = entry("ops", { membership: "outside", count: 5, mentions: 1 });
  expect(notifiedAfter(({ node }) => node.counts.push(room))).toEqual(["ops: 1 new mention"]);
});

test("a reply in a followed thread alerts once", () => {
  const question = { room: "lobby", id: `${MY_UID}.1`, from: "mia", text: "May I restart db2?" };
  const thread = { ...question, replies: 1, last: 2000, following: true, unread: 1 };
  expect(notifiedAfter(({ node }) => node.threads.push(thread))).toEqual([
    "lobby: New replies to: May I restart db2?",
  ]);
});

test("a mention in a followed thread alerts once, although the room and the thread both tell of it", () => {
  const reply = wireMessage(2, { text: "@mia done", reply_to: `${MY_UID}.1` });
  const question = { room: "lobby", id: `${MY_UID}.1`, from: "mia", text: "May I restart db2?" };
  const notified = notifiedAfter(({ node }) => {
    node.store(reply);
    node.threads.push({ ...question, replies: 1, last: reply.ts, following: true, unread: 1 });
  });
  expect(notified).toHaveLength(1);
});

test("a mention in the current room alerts, also if the offline copy has replaced its messages", () => {
  const notified = notifiedAfter((client) => {
    client.lobby.phase = "none";
    client.node.store(wireMessage(1, { text: "@mia n1 hangs" }));
    client.node.counts[0] = entry("lobby", { count: 1, mentions: 1 });
  });
  expect(notified).toEqual(["lobby: 1 new mention"]);
});
