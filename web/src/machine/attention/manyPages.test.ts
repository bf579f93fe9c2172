/** The views repeat these computations for each frame of a burst, so the tests count how much they read. */
import { untrack } from "solid-js";
import { createStore } from "solid-js/store";
import { expect, test } from "vitest";
import { acknowledgeAll } from "../messages/outbox";
import { TestClient } from "../testClient";
import { wireMessage } from "../testFrames";
import { foldThreads } from "../threads/folding";
import { waitingUrgent } from "./urgent";

const NUMBERS = Array.from({ length: 100 }, (_, at) => at + 1);

/** Each page has a followed thread with one unread reply. */
function roomOfPages(): TestClient {
  const client = TestClient.inLobby([
    ...NUMBERS.map((n) => wireMessage(n)),
    ...NUMBERS.map((n) => wireMessage(NUMBERS.length + n, { reply_to: `bob.${n}` })),
  ]);
  for (const n of NUMBERS) {
    const first = { room: "lobby", id: `bob.${n}`, from: "bob", text: "down" };
    client.receive({
      type: "urgent_messages",
      messages: [{ ...first, people: [], since: n, state: "open", round: 0 }],
    });
    client.receive({
      type: "threads_changed",
      state: { ...first, replies: 1, last: n, following: true, unread: 1 },
    });
  }
  return client;
}

/** Returns how often `compute` reads the field of any of the items. */
function countReads<T extends object>(items: readonly T[], field: keyof T, compute: () => void): number {
  expect(items).toHaveLength(NUMBERS.length);
  let reads = 0;
  for (const item of items) {
    const value = item[field];
    Object.defineProperty(item, field, {
      get() {
        reads++;
        return value;
      },
    });
  }
  compute();
  return reads;
}

test.each(["urgent", "unreadThreads"] as const)("folding a room does not search `%s`", (list) => {
  const { state, lobby } = roomOfPages();
  const fold = () => expect(foldThreads(state, lobby).threads.size).toBe(NUMBERS.length);
  expect(countReads<{ id: string }>(state.attention[list].all, "id", fold)).toBe(0);
});

test("finding the waiting pages reads each unsent acknowledgement once", () => {
  const client = roomOfPages();
  client.run(acknowledgeAll, waitingUrgent(client.state), "n1");
  const find = () => expect(waitingUrgent(client.state)).toEqual([]);
  expect(countReads(client.outbox(), "body", find)).toBe(NUMBERS.length);
});

test("Solid does not track single pages and threads", () => {
  const { attention } = roomOfPages().state;
  const [tracked] = createStore(attention);
  expect(untrack(() => tracked.urgent.all)).toBe(attention.urgent.all);
  expect(untrack(() => tracked.unreadThreads.all)).toBe(attention.unreadThreads.all);
});
