import { expect, test } from "vitest";
import type { Message, OutboxEntry } from "../model/state";
import { TestClient } from "../testClient";
import { MY_UID, only, OWN, wireMessage } from "../testFrames";
import { changeDraft, submitDraft, toggleReaction } from "./composer";
import { startEdit } from "./editing";
import { addToOutbox } from "./outbox";
import { OVERDUE_MS, overdueChanges, withWaiting } from "./waiting";
import { waitingPins, waitingReminders } from "./waitingAdditions";

type Body = OutboxEntry["body"];

const id = `${MY_UID}.1`;

/** A new kind of entry does not compile until it has an example here. */
const EXAMPLES: { [Kind in Body["kind"]]: Extract<Body, { kind: Kind }> } = {
  send: { kind: "send", text: "hello", replyTo: null },
  edit: { kind: "edit", id, text: "better" },
  delete: { kind: "delete", id },
  react: { kind: "react", id, emoji: "👍", on: true },
  acknowledge: { kind: "acknowledge", id },
  urgent: { kind: "urgent", id },
  broadcast_reply: { kind: "broadcast_reply", id },
  remind: { kind: "remind", id, at: 1 },
};

function offline(): TestClient {
  const client = TestClient.member([wireMessage(1, { ...OWN, reactions: { "👍": ["bob"] } })]);
  client.loseConnection();
  return client;
}

const shown = (client: TestClient) => withWaiting(client.state, client.messages()[0] as Message);

const marks = (client: TestClient) =>
  client
    .messages()
    .flatMap(({ id, status }) => (status === "pending" ? status : overdueChanges(client.state, id)));

test.each(Object.values(EXAMPLES))("an entry of the kind $kind is shown while it waits", (body) => {
  const client = offline();
  expect(marks(client)).toEqual([]);
  client.run(addToOutbox, "lobby", "n1", body);
  expect(marks(client)).toEqual([expect.stringMatching(/\w/)]);
});

test("with a node, a reaction is drawn at once, and called waiting only when the answer is overdue", () => {
  const client = TestClient.member([wireMessage(1, OWN)]);
  client.run(toggleReaction, id, "👍", "n1");
  expect([shown(client).reactions, marks(client)]).toEqual([{ "👍": ["mia"] }, []]);
  client.advance(OVERDUE_MS);
  expect(marks(client)).toEqual(["your reaction 👍"]);
  client.answer();
  expect([shown(client).reactions, marks(client)]).toEqual([{ "👍": ["mia"] }, []]);
});

test("a second click on a waiting reaction visibly takes it back", () => {
  const client = offline();
  client.run(toggleReaction, id, "👍", "n1");
  expect(shown(client).reactions).toEqual({ "👍": ["bob", "mia"] });
  client.run(toggleReaction, id, "👍", "n2");
  expect([shown(client).reactions, marks(client), client.toasts()]).toEqual([
    { "👍": ["bob"] },
    ["removing your reaction 👍"],
    ["You took back your 👍, which was still waiting to be sent."],
  ]);
});

test("a second edit begins with the waiting text, and can restore the stored one", () => {
  const client = offline();
  client.submitText("/edit better", "n1");
  client.run(startEdit, id);
  expect([shown(client).text, client.lobby.draft.text]).toEqual(["better", "better"]);
  client.run(changeDraft, "m1");
  client.run(submitDraft, "n2");
  expect(only("edit", client.connect()).map(({ text }) => text)).toEqual(["better", "m1"]);
});

test("an emptied edit is not saved, and the composer says why", () => {
  const client = offline();
  client.run(startEdit, id);
  client.submitText(" ", "n1");
  expect([client.outbox(), client.lobby.draft.editing, client.lobby.note?.tone]).toEqual([[], id, "warn"]);
});

test("a waiting pin adds its message to the room's pins, until it is taken back", () => {
  const client = offline();
  client.run(addToOutbox, "lobby", "n1", { kind: "react", id, emoji: "📌", on: true });
  expect([waitingPins(client.state, "lobby"), waitingPins(client.state, "ops")]).toMatchObject([
    [{ id }],
    [],
  ]);
  client.run(addToOutbox, "lobby", "n2", { kind: "react", id, emoji: "📌", on: false });
  expect(waitingPins(client.state, "lobby")).toEqual([]);
});

test("a waiting reminder adds its message to the saved ones", () => {
  const client = offline();
  client.run(addToOutbox, "lobby", "n1", EXAMPLES.remind);
  expect(waitingReminders(client.state)).toMatchObject([{ message: { id }, remindAt: 1 }]);
});
