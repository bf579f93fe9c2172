import { expect, test } from "vitest";
import type { UrgentMessage } from "../../protocol/generated";
import { MY_UID, newMessageFrame, TestClient } from "../testClient";
import { only, TestNode } from "../testNode";

const URGENT: UrgentMessage = {
  room: "lobby",
  id: "bob.1",
  from: "bob",
  text: "the shop is down",
  people: [{ name: "mia", uid: MY_UID }],
  since: 1,
  state: "open",
  round: 0,
};

function alertsOf(client: TestClient, change: Partial<UrgentMessage>): number {
  const effects = client.receive({ type: "urgent_messages", messages: [{ ...URGENT, ...change }] });
  return effects.filter((effect) => effect.type === "notify" && effect.isUrgent).length;
}

function sendUrgent(): TestNode {
  const node = new TestNode();
  node.start();
  node.client.submitText("/urgent @bob help", "n1");
  expect(node.client.takeSent().map(({ type }) => type)).toEqual(["send"]);
  node.client.receive(newMessageFrame(1, { uid: MY_UID, from: "mia", id: `${MY_UID}.n1`, nonce: "n1" }));
  return node;
}

test("the request follows the stored message, and is sent again on the next connection", () => {
  const node = sendUrgent();
  expect(only("urgent", node.client.takeSent())).toMatchObject([{ id: `${MY_UID}.n1` }]);
  node.client.loseConnection();
  const sent = node.answer(node.client.signIn(false));
  expect([only("urgent", sent).length, only("send", sent).length]).toEqual([1, 0]);
  expect(node.client.outbox()).toEqual([]);
});

test.each([
  ["forbidden", "It names nobody."],
  ["unknown_type", "The server is too old for that."],
] as const)("after %s, the user learns that the message is sent but not urgent", (code, reason) => {
  const node = sendUrgent();
  node.respond = ({ type }) =>
    type === "urgent" ? { type: "error", code, message: "It names nobody." } : undefined;
  node.answer();
  expect(node.room("lobby").note?.text).toBe(`The message was sent, but is not urgent. ${reason}`);
  expect(node.client.outbox()).toEqual([]);
});

test("each round alerts once, until the message is acknowledged", () => {
  const node = new TestNode();
  node.start({ notify: "on" });
  const changes: Partial<UrgentMessage>[] = [
    {},
    {},
    { round: 1 },
    { round: 2, state: "acknowledged" },
    { id: "bob.2", people: [] },
  ];
  expect(changes.map((change) => alertsOf(node.client, change))).toEqual([1, 0, 1, 0, 0]);
});

test.each([true, false])("during a pause it alerts only if the user allows that: %s", (allows) => {
  const node = new TestNode();
  node.preferences.urgent_when_quiet = allows;
  node.start({ notify: "on" });
  node.client.state.alerts.stored.pausedUntil = Infinity;
  expect(alertsOf(node.client, {})).toBe(Number(allows));
});

test("the page forgets the urgent messages of a room that the user has lost", () => {
  const node = new TestNode();
  node.urgent = [{ ...URGENT, room: "&leads" }];
  node.start();
  node.client.receive({ type: "expelled", room: "&leads" });
  expect(node.client.state.calls.urgent).toEqual([]);
});

test.each([
  ["notify", 1],
  ["show", 0],
  ["none", 0],
] as const)("the node decides whether it alerts: %s", (alert, count) => {
  const node = new TestNode();
  node.start({ notify: "on" });
  expect(alertsOf(node.client, { alert })).toBe(count);
});

test("/ack acknowledges only the message on the screen", () => {
  const node = new TestNode();
  node.urgent = [{ ...URGENT, id: "bob.2", since: URGENT.since + 1 }, URGENT];
  node.start();
  node.client.submitText("/ack", "n1");
  expect(only("acknowledge", node.client.takeSent())).toMatchObject([{ id: URGENT.id }]);
});
