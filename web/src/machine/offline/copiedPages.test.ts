import { expect, test } from "vitest";
import type { UrgentMessage } from "../../protocol/generated";
import { waitingUrgent } from "../attention/urgent";
import type { StoredCopy } from "../model/offlineCopy";
import { TestClient } from "../testClient";
import { MY_UID, only } from "../testFrames";
import { COPIED_PAGES_MAX } from "./copiedPages";
import { deleteCopy, onCopyLoaded } from "./storing";

const PAGE: UrgentMessage = {
  room: "lobby",
  id: "bob.1",
  from: "bob",
  text: "@oncall the shop is down",
  people: [{ name: "mia", uid: MY_UID }],
  since: 1,
  state: "open",
  round: 0,
  alert: "notify",
};

/** Returns what the browser has last stored after the node has sent these lists of pages. */
function storedAfter(...lists: UrgentMessage[][]): StoredCopy {
  const client = new TestClient();
  client.node.override("offline_copy", ({ type }) => ({ type, persist: true, since: {}, rooms: [] }));
  client.startAsMember();
  client.settle();
  for (const messages of lists) {
    client.receive({ type: "urgent_messages", messages });
    client.advance(500);
  }
  return client.effects.findLast((effect) => effect.type === "store_copy")?.copy as StoredCopy;
}

function startedOffline(copy: StoredCopy): TestClient {
  const client = new TestClient();
  client.node.isMember = true;
  client.start({ name: "mia", uid: MY_UID, token: "token", member: "mia", current: "lobby" });
  client.run(onCopyLoaded, copy);
  client.advance(2000);
  client.loseConnection();
  return client;
}

test("a page survives a start without a connection, and its acknowledgement reaches the node later", () => {
  const client = startedOffline(storedAfter([PAGE]));
  expect(waitingUrgent(client.state)).toEqual([PAGE]);
  client.submitText("/ack", "n1");
  expect(waitingUrgent(client.state)).toEqual([]);
  expect(only("acknowledge", client.connect("acknowledge"))).toMatchObject([{ id: PAGE.id }]);
});

test("a copied page rings when a node lists it", () => {
  const client = startedOffline(storedAfter([PAGE]));
  client.connect("urgent_messages");
  const effects = client.receive({ type: "urgent_messages", messages: [PAGE] });
  expect(effects).toContainEqual({ type: "play_sound", isUrgent: true });
});

test("a snoozed page stays in the copy, because no reaction shows that it is silent", () => {
  const snoozed = { ...PAGE, state: "acknowledged", alert: "none", rings_at: 9 } as const;
  expect(storedAfter([PAGE], [snoozed]).pages).toEqual([snoozed]);
});

test("a page that has ended leaves the copy at once", () => {
  const ended = { ...PAGE, state: "resolved", alert: "none" } as const;
  expect(storedAfter([PAGE], [ended]).pages).toEqual([]);
});

test("a page that has ended during the outage goes when a node answers", () => {
  const client = startedOffline(storedAfter([PAGE]));
  client.connect();
  client.settle();
  expect([waitingUrgent(client.state), client.state.offline.copy.pages]).toEqual([[], []]);
});

test("deleting the copy deletes its pages", () => {
  const client = startedOffline(storedAfter([PAGE]));
  client.run(deleteCopy);
  expect(waitingUrgent(client.state)).toEqual([]);
});

test("a copy without pages, as earlier versions store it, opens", () => {
  const { pages: _pages, ...earlier } = storedAfter([PAGE]);
  const { state } = startedOffline(earlier);
  expect([state.offline.isShown, waitingUrgent(state)]).toEqual([true, []]);
});

test("of too many pages, the copy keeps the newest", () => {
  const storm = Array.from({ length: COPIED_PAGES_MAX + 1 }, (_, n) => ({
    ...PAGE,
    id: `bob.${n}`,
    since: n,
  }));
  expect(storedAfter(storm).pages).toEqual(storm.slice(1).reverse());
});
