import { expect, test } from "vitest";
import type { ServerFrame, WireMessage } from "../../protocol/frames";
import { loadMoreResults, refreshResults, startSearch } from "../panels/search";
import { TestClient } from "../testClient";
import { only, updateFrame, wireMessage, wireMessages } from "../testFrames";

/** Searches with a node that finds the messages in `matches`, which a test may change. */
function withSearch(messages: WireMessage[]) {
  const client = TestClient.member();
  const node = { matches: messages, indexed: true };
  client.node.override("find", ({ before = Infinity, limit = 0 }) => {
    const older = node.matches.filter(({ ts }) => ts < before).reverse();
    const page = structuredClone(older.slice(0, limit));
    return { type: "found", messages: page, more: older.length > limit, indexed: node.indexed };
  });
  client.run(startSearch, "m", "m", null);
  return { client, node, texts: () => client.state.search.results.map(({ text }) => text) };
}

const CHANGES: [string, ServerFrame, string[]][] = [
  ["an edit", updateFrame(3, "bob.1", { text: "new" }), ["m2", "new"]],
  ["a deletion", updateFrame(3, "bob.1", { deleted: true }), ["m2"]],
  ["expiry", { type: "expired", before: 1001 }, ["m2"]],
  ["lost access", { type: "expelled", room: "&leads" }, ["m1"]],
  ["a ban", { type: "disconnect", reason: "banned", message: "banned" }, []],
];
const TWO_ROOMS = [wireMessage(1), wireMessage(2, { room: "&leads" })];

test.each(CHANGES)("%s reaches the search results", (_, frame, expected) => {
  const { client, texts } = withSearch(TWO_ROOMS);
  client.answer();
  client.receive(frame);
  expect(texts()).toEqual(expected);
});

test.each(CHANGES.slice(0, -1))("%s reaches results that are on their way", (_, frame, expected) => {
  const { client, texts } = withSearch(TWO_ROOMS);
  const held = client.takeSent();
  client.receive(frame);
  client.answer(held);
  expect(texts()).toEqual(expected);
});

test("a refresh corrects all loaded pages of results, and adds nothing", () => {
  const { client, node, texts } = withSearch(wireMessages(1, 90));
  client.answer();
  client.run(loadMoreResults);
  client.answer();
  node.matches = [...wireMessages(1, 50), wireMessage(52, { text: "new" }), ...wireMessages(53, 89)];
  node.matches.push(wireMessage(91));
  client.run(refreshResults);
  expect(only("find", client.answer()).length).toBe(2);
  expect([texts().length, texts()[0], texts().at(-1)]).toEqual([38, "m89", "new"]);
});

test("a refresh believes no incomplete index", () => {
  const { client, node, texts } = withSearch(wireMessages(1, 2));
  client.answer();
  Object.assign(node, { matches: [], indexed: false });
  client.run(refreshResults);
  client.answer();
  expect(texts()).toEqual(["m2", "m1"]);
});

test("no deleted text stays in the state, not even for screen readers", () => {
  const client = TestClient.member();
  client.post(1, { text: "secret" });
  expect(client.state.announcement).toBe("bob: secret");
  client.receive(updateFrame(2, "bob.1", { text: "another secret" }));
  client.receive(updateFrame(3, "bob.1", { deleted: true }));
  client.advance(5000);
  expect(JSON.stringify(client.state)).not.toContain("secret");
});
