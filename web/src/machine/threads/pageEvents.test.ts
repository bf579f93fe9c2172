import { expect, test } from "vitest";
import type { PageEvent } from "../../protocol/generated";
import { TestClient } from "../testClient";
import { only, wireMessage } from "../testFrames";
import { loadThread, openThread } from "./threads";

const MESSAGES = [wireMessage(1), wireMessage(2, { reply_to: "bob.1" })];

/** Opens a thread of two pages, at a node whose answers have one message each. */
function inThread() {
  const events: PageEvent[] = MESSAGES.map(({ id, ts }) => ({ page: id, at: ts, kind: "paged", text: id }));
  const client = TestClient.member(MESSAGES);
  client.node.override("thread", ({ room, after = -1 }) => {
    const rest = MESSAGES.filter(({ ts }) => ts > after);
    const timeline = events.filter(({ page }) => page === rest[0]?.id);
    return { type: "thread", room, id: "bob.1", messages: rest.slice(0, 1), more: rest.length > 1, timeline };
  });
  client.run(openThread, "bob.1");
  client.run(loadThread);
  client.answer();
  const change = (...ids: string[]) => {
    const page = { room: "lobby", from: "bob", text: "", people: [], since: 1, round: 0 };
    for (const id of ids)
      events.push({ page: id, at: Number.MAX_SAFE_INTEGER, kind: "resolved", text: `${id} ends` });
    client.receive({
      type: "urgent_messages",
      messages: ids.map((id) => ({ ...page, id, state: "resolved" })),
    });
    return only("thread", client.answer());
  };
  return { change, texts: () => client.state.thread?.pageEvents.map(({ text }) => text) };
}

test("a thread collects the timelines of all answers", () => {
  expect(inThread().texts()).toEqual(["bob.1", "bob.2"]);
});

test.each([
  [["bob.1"], ["bob.1 ends"]],
  [["bob.2"], ["bob.2 ends"]],
  [
    ["bob.2", "bob.1"],
    ["bob.1 ends", "bob.2 ends"],
  ],
  [["lena.9"], []],
])("a change of %j asks once for each page of the thread, and adds %j", (ids, added) => {
  const { change, texts } = inThread();
  expect(change(...ids)).toHaveLength(added.length);
  expect(texts()).toEqual(["bob.1", "bob.2", ...added]);
});
