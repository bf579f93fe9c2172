import { expect, test } from "vitest";
import type { UrgentMessage } from "../../protocol/generated";
import { changeDraft, toggleReaction } from "../messages/composer";
import { TestClient } from "../testClient";
import { BOB, MY_UID, newMessageFrame, only, wireMessage } from "../testFrames";
import { acknowledgeUrgent } from "../messages/outbox";
import { onTabChange } from "../session/tabSync";
import { toggleIgnore } from "../rooms/muting";
import { waitingUrgent } from "./urgent";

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

function sendUrgent(): TestClient {
  const client = new TestClient();
  client.startAsMember();
  client.submitText("/urgent @bob help", "n1");
  expect(client.takeSent().map(({ type }) => type)).toEqual(["send"]);
  client.receive(newMessageFrame(1, { uid: MY_UID, from: "mia", id: `${MY_UID}.n1`, nonce: "n1" }));
  return client;
}

test("the request follows the stored message, and is sent again on the next connection", () => {
  const client = sendUrgent();
  expect(only("urgent", client.takeSent())).toMatchObject([{ id: `${MY_UID}.n1` }]);
  client.loseConnection();
  client.node.override("urgent", () => ({ type: "urgent_messages", messages: [] }));
  const sent = client.connect();
  expect([only("urgent", sent).length, only("send", sent).length]).toEqual([1, 0]);
  expect(client.outbox()).toEqual([]);
});

test("after a refusal, the user learns that the message is sent but not urgent", () => {
  const client = sendUrgent();
  client.node.refuse("urgent", "forbidden", { message: "It names nobody." });
  client.answer();
  expect(client.room("lobby").note?.text).toBe("The message was sent, but is not urgent. It names nobody.");
  expect(client.outbox()).toEqual([]);
});

test("each round alerts once, until the message is acknowledged", () => {
  const client = new TestClient();
  client.startAsMember({ notify: "on" });
  const changes: Partial<UrgentMessage>[] = [
    {},
    {},
    { round: 1 },
    { round: 2, state: "acknowledged", alert: "none" },
    { id: "bob.2", people: [], alert: "none" },
  ];
  expect(changes.map((change) => alertsOf(client, change))).toEqual([1, 0, 1, 0, 0]);
});

const SNOOZED = { state: "acknowledged", alert: "none", rings_at: 9 } as const;

test.each<[string, Partial<UrgentMessage>[], number[]]>([
  ["after a snooze", [{}, SNOOZED, {}], [1, 0, 1]],
  ["after a pause", [{ ...SNOOZED, paused_by: "ann" }, {}], [0, 1]],
  ["after a snooze that the web app has missed", [{ round: 3 }, { round: 0 }], [1, 1]],
  ["when it is handed to somebody whom it has paged before", [{}, { handed_over_by: BOB }], [1, 1]],
])("a page rings again %s", (_, changes, alerts) => {
  const client = new TestClient();
  client.startAsMember({ notify: "on" });
  expect(changes.map((change) => alertsOf(client, change))).toEqual(alerts);
});

test.each([true, false])("during a pause it alerts only if the user allows that: %s", (allows) => {
  const client = new TestClient();
  client.node.preferences.urgent_when_quiet = allows;
  client.startAsMember({ notify: "on" });
  client.state.alerts.stored.pausedUntil = Infinity;
  expect(alertsOf(client, {})).toBe(Number(allows));
});

test("the web app forgets the urgent messages of a room that the user has lost", () => {
  const client = new TestClient();
  client.node.urgent = [{ ...URGENT, room: "&leads" }];
  client.startAsMember();
  client.receive({ type: "expelled", room: "&leads" });
  expect(client.state.attention.urgent.all).toEqual([]);
});

test.each([
  ["notify", 1],
  ["show", 0],
  ["none", 0],
] as const)("the node decides whether it alerts: %s", (alert, count) => {
  const client = new TestClient();
  client.startAsMember({ notify: "on" });
  expect(alertsOf(client, { alert })).toBe(count);
});

test("/ack acknowledges only the message on the screen", () => {
  const client = new TestClient();
  client.node.urgent = [{ ...URGENT, id: "bob.2", since: URGENT.since + 1 }, URGENT];
  client.startAsMember();
  client.submitText("/ack", "n1");
  expect(only("acknowledge", client.takeSent())).toMatchObject([{ id: URGENT.id }]);
});

test.each<[string, (client: TestClient) => unknown, number]>([
  [
    "its author is ignored, which the node has judged for a member",
    (client) => client.run(toggleIgnore, "bob"),
    1,
  ],
  [
    "its author is ignored by a guest",
    (client) => {
      client.state.isMember = false;
      client.run(toggleIgnore, "bob");
    },
    0,
  ],
  ["another tab is in use", (client) => client.run(onTabChange, { kind: "active_tab", tab: "B" }), 0],
  ["its acknowledgement is on its way", (client) => client.run(acknowledgeUrgent, URGENT, "n1"), 0],
  [
    "another one is acknowledged",
    (client) => client.run(acknowledgeUrgent, { ...URGENT, id: "bob.2" }, "n1"),
    1,
  ],
  ["no pause is running", (client) => (client.state.attention.urgentWhenQuiet = false), 1],
])("whether it sounds if %s", (_, arrange, count) => {
  const client = TestClient.member();
  arrange(client);
  expect(client.receive({ type: "urgent_messages", messages: [URGENT] })).toEqual(
    Array(count).fill({ type: "play_sound", isUrgent: true }),
  );
});

test("a new session forgets those that the node no longer lists", () => {
  const client = TestClient.member();
  client.receive({ type: "urgent_messages", messages: [URGENT, { ...URGENT, id: "bob.2" }] });
  client.node.urgent = [URGENT];
  client.loseConnection();
  client.connect();
  expect(waitingUrgent(client.state)).toEqual([URGENT]);
});

test("somebody who takes over an open page is alerted within its round", () => {
  const client = new TestClient();
  client.startAsMember();
  client.state.notify = "on";
  expect([alertsOf(client, { alert: "none" }), alertsOf(client, { alert: "notify" })]).toEqual([0, 1]);
});

test("/ack all takes the unanswered page too, but none that arrives during typing", () => {
  const client = new TestClient();
  client.startAsMember();
  alertsOf(client, { id: "bob.1", state: "unanswered", alert: "show" });
  alertsOf(client, { id: "bob.2" });
  client.run(changeDraft, "/ack");
  alertsOf(client, { id: "bob.3" });
  client.submitText("/ack all", "n1");
  expect(waitingUrgent(client.state).map(({ id }) => id)).toEqual(["bob.3"]);
});

function pagedAbout(...texts: string[]): TestClient {
  const client = new TestClient();
  client.node.urgent = texts.map((text, number) => ({ ...URGENT, id: `bob.${number}`, text }));
  client.startAsMember();
  return client;
}

test("/ack takes the page with its words, and names it once the node has taken that", () => {
  const client = pagedAbout("ShopDown", "CertExpiry");
  client.node.override("acknowledge", () => ({
    type: "urgent_messages",
    messages: [{ ...URGENT, text: "CertExpiry", state: "acknowledged" }],
  }));
  client.submitText("/ack certexpiry", "n1");
  expect([client.outbox().map(({ body }) => body), client.state.toasts]).toEqual([
    [{ kind: "acknowledge", id: "bob.1" }],
    [],
  ]);
  client.answer();
  expect(client.state.toasts.map(({ text }) => text)).toEqual(["Acknowledged: CertExpiry"]);
});

test("/ack with words that fit several pages lists them, and keeps the draft", () => {
  const client = pagedAbout("DiskFull db1", "DiskFull db2");
  client.submitText("/ack DiskFull", "n1");
  const { note, draft } = client.room("lobby");
  expect([client.outbox(), draft.text]).toEqual([[], "/ack DiskFull"]);
  expect(note?.text).toContain("Waiting: DiskFull db2");
});

test("/resolve takes the user's page with its words", () => {
  const client = new TestClient();
  client.node.urgent = ["backup is late", "payments fail"].map((text, since) => ({
    ...URGENT,
    id: `${MY_UID}.${since}`,
    people: [],
    text,
    since,
  }));
  client.startAsMember();
  client.submitText("/resolve backup", "n1");
  expect(only("urgent", client.takeSent())).toMatchObject([{ id: `${MY_UID}.0`, on: false }]);
});

test("the web app follows the cursor, keeps all unresolved pages, and can resolve the last", () => {
  const client = new TestClient();
  const acknowledged = Array.from({ length: 2000 }, (_, since): UrgentMessage => ({
    ...URGENT,
    id: `bob.${since}`,
    text: `db${since} is down`,
    since,
    state: "acknowledged",
    acknowledged_by: { name: "cy", uid: "cy" },
    alert: "none",
  }));
  client.node.override("urgent_messages", ({ after }) =>
    after === undefined
      ? { type: "urgent_messages", messages: acknowledged.slice(0, 100), next: "-" }
      : { type: "urgent_messages", messages: acknowledged },
  );
  client.startAsMember();
  expect(client.state.attention.urgent.all).toHaveLength(2000);
  client.submitText("/resolve db1999", "n3");
  expect(only("urgent", client.takeSent())).toMatchObject([{ id: "bob.1999", on: false }]);
});

test("an acknowledgement names the snooze that the user has seen", () => {
  const client = pagedAbout("ShopDown");
  client.run(acknowledgeUrgent, { ...URGENT, deferred_at: 7 }, "n1");
  expect(only("acknowledge", client.takeSent())).toMatchObject([{ deferred_at: 7 }]);
});

test.each<[string, (client: TestClient) => unknown]>([
  ["/ack", (client) => client.submitText("/ack", "n1")],
  ["✅", (client) => client.run(toggleReaction, URGENT.id, "✅", "n1")],
])("%s without a connection names no later snooze, and its refusal is shown", (_, acknowledge) => {
  const page = { ...URGENT, may_snooze: true };
  const client = TestClient.member([wireMessage(1)]);
  client.receive({ type: "urgent_messages", messages: [page] });
  client.loseConnection();
  acknowledge(client);
  client.node.urgent = [{ ...page, deferred_at: 7 }];
  const message = "not acknowledged, because bo has snoozed the page meanwhile";
  client.node.override("acknowledge", () => ({ type: "error", code: "forbidden", message }));
  const held = client.connect("acknowledge");
  expect(only("acknowledge", held)).toMatchObject([{ deferred_at: 0 }]);
  client.answer(only("acknowledge", held));
  expect([client.outbox(), client.state.toasts.at(-1)?.text]).toEqual([[], message]);
});
