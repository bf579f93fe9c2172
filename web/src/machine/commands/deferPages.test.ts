import { expect, test } from "vitest";
import type { UrgentMessage } from "../../protocol/generated";
import { momentText } from "../../text/time";
import { clientZone } from "../../text/zones";
import { changeDraft } from "../messages/composer";
import { reactionEffect } from "../messages/reactionEffect";
import type { Message } from "../model/state";
import { TestClient } from "../testClient";
import { MY_UID, only, wireMessage } from "../testFrames";
import { submitComposer } from "./slashCommands";

const MIA = { name: "mia", uid: MY_UID };
const RINGS_AT = Date.parse("2027-03-01T03:53Z") * 1000;
const TAKEN = { state: "acknowledged", alert: "none", acknowledged_by: MIA } as const;
const SNOOZED = { ...TAKEN, rings_at: RINGS_AT };

/** The pages have the ids `bob.1`, `bob.2` and so on. */
function pagedAbout(...changes: Partial<UrgentMessage>[]): TestClient {
  const client = TestClient.member([wireMessage(1)]);
  const messages = changes.map((change, at): UrgentMessage => ({
    room: "lobby",
    id: `bob.${at + 1}`,
    from: "bob",
    text: "DiskFull",
    people: [MIA],
    since: at,
    state: "open",
    round: 0,
    may_snooze: true,
    ...change,
  }));
  client.receive({ type: "urgent_messages", messages });
  const answerWith = (id: string, change: Partial<UrgentMessage>) => ({
    type: "urgent_messages" as const,
    messages: messages.filter((page) => page.id === id).map((page) => ({ ...page, ...change })),
  });
  client.node.override("snooze", ({ id }) => answerWith(id, SNOOZED));
  client.node.override("hand_over", ({ id }) =>
    answerWith(id, { alert: "none", handed_over_by: MIA, people: [{ name: "bo", uid: "bo" }] }),
  );
  return client;
}

const toasts = (client: TestClient) => client.state.toasts.map(({ text }) => text);

test("a time snoozes the page with the other words, and the confirmation has the node's time", () => {
  const client = pagedAbout({ text: "CertExpiry" }, {});
  client.submitText("/ack disk 08:00", "n1");
  expect(client.answer()).toMatchObject([
    { type: "snooze", id: "bob.2", until: "08:00", zone: clientZone() },
  ]);
  expect(toasts(client)).toEqual([
    `Snoozed, and rings again at ${momentText(RINGS_AT / 1000, client.now)}: DiskFull`,
  ]);
});

test("a name hands over the page on the screen", () => {
  const client = pagedAbout({}, { text: "CertExpiry" });
  client.submitText("/ack @bo", "n1");
  expect(client.answer()).toMatchObject([{ type: "hand_over", id: "bob.1", to: "bo" }]);
  expect(toasts(client)).toEqual(["Handed over, and now pages bo: DiskFull"]);
});

test("/ack all with a time snoozes each waiting page, and confirms once", () => {
  const client = pagedAbout({}, {}, TAKEN);
  client.submitText("/ack all 30m", "n1");
  expect(only("snooze", client.answer()).map(({ id }) => id)).toEqual(["bob.1", "bob.2"]);
  expect(toasts(client)).toEqual([expect.stringMatching(/: 2 pages$/)]);
});

test("while no page waits, a time snoozes the one that the user has taken", () => {
  const client = pagedAbout(TAKEN);
  client.submitText("/ack 30m", "n1");
  expect(client.answer()).toMatchObject([{ type: "snooze", id: "bob.1" }]);
});

test.each([
  ["/ack 30m", [TAKEN, SNOOZED], "you have 2 pages"],
  ["/ack 30m @bo", [{}], "Give one time"],
  ["/ack 30", [{}], "Write a time with its unit"],
  ["/ack nginx 30m", [TAKEN], "no page has these words"],
])("%s changes nothing if it is not clear", (line, pages, reason) => {
  const client = pagedAbout(...pages);
  client.submitText(line, "n1");
  expect([client.takeSent(), client.outbox()]).toEqual([[], []]);
  expect(client.lobby.note?.text).toContain(reason);
});

test.each(["/ack @bo", "/ack 30m"])("%s means no older page if a colleague takes the waiting one", (line) => {
  const client = pagedAbout(TAKEN, { text: "CertExpiry" });
  client.run(changeDraft, line);
  const waiting = client.state.attention.urgent.byId("bob.2") as UrgentMessage;
  const acknowledged_by = { name: "cy", uid: "cy" };
  client.receive({
    type: "urgent_messages",
    messages: [
      ...client.state.attention.urgent.all.filter((page) => page !== waiting),
      { ...waiting, ...TAKEN, acknowledged_by },
    ],
  });
  client.takeSent();
  client.run(submitComposer, "n1");
  expect([client.takeSent(), client.lobby.note?.text]).toEqual([[], "No page is waiting for you."]);
});

test("without a connection, a snooze fails, and does not become an acknowledgement", () => {
  const client = pagedAbout({});
  client.loseConnection();
  client.submitText("/ack 30m", "n1");
  const { note, draft } = client.lobby;
  expect([note?.text, draft.text]).toEqual([
    "Not snoozed: there is no connection at the moment.",
    "/ack 30m",
  ]);
  expect(client.outbox()).toEqual([]);
});

test("at a node of the previous release, a handover says that it needs an upgrade", () => {
  const client = pagedAbout({});
  client.node.refuse("hand_over", "unknown_type");
  client.submitText("/ack @bo", "n1");
  client.answer();
  expect(client.room().note?.text).toBe(
    "Not handed over: The server is too old for this: it needs an upgrade.",
  );
});

test.each(["/ack disk", "/react ✅"])("%s takes a snoozed page for good", (line) => {
  const client = pagedAbout(SNOOZED);
  client.submitText(line, "n1");
  expect(client.outbox().map(({ body }) => body)).toEqual([{ kind: "acknowledge", id: "bob.1" }]);
});

test("✅ on a snoozed page says that it acknowledges", () => {
  const client = pagedAbout(SNOOZED);
  expect(reactionEffect(client.state, client.messages()[0] as Message, "✅")?.offer).toBe(
    "Acknowledge the page",
  );
});
