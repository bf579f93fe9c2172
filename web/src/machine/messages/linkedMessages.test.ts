import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import { TestClient } from "../testClient";
import { only, updateFrame } from "../testFrames";
import { requestLinked } from "./linkedMessages";

function withPreview(room = "lobby") {
  const client = TestClient.member();
  client.post(1, { room });
  const show = (id = "bob.1") => (
    client.run(requestLinked, id),
    only("linked_message", client.answer()).length
  );
  show();
  return { client, show, text: () => client.state.linked["bob.1"]?.message?.text };
}

test.each([
  ["lobby", 0],
  ["elsewhere", 1],
])("a preview from %s needs %i requests a minute, and one for each session", (room, count) => {
  const { client, show, text } = withPreview(room);
  expect([text(), show()]).toEqual(["m1", 0]);
  client.now += 60_000;
  expect(show()).toBe(count);
  client.loseConnection();
  expect(show("bob.2")).toBe(0);
  client.connect();
  expect(show()).toBe(1);
});

test("a preview follows the latest edit, and nothing else", () => {
  const { client, text } = withPreview();
  client.receive(updateFrame(2, "bob.1", { reactions: {} }));
  expect(text()).toBe("m1");
  for (const n of [4, 3]) client.receive(updateFrame(n, "bob.1", { text: `edit ${n}` }));
  client.receive({ type: "expired", before: 1000 });
  client.receive({ type: "expired", room: "ops", before: 9000 });
  expect(text()).toBe("edit 4");
});

test.each<ServerFrame>([
  updateFrame(2, "bob.1", { deleted: true }),
  { type: "expired", before: 1001 },
  { type: "history_changed" },
  { type: "expelled", room: "lobby" },
  { type: "disconnect", reason: "banned", message: "banned" },
])("no preview outlives $type", (frame) => {
  const { client, text } = withPreview();
  client.run(requestLinked, "bob.2");
  client.receive(frame);
  client.answer();
  expect(text()).toBeUndefined();
});

test.each([
  ["rate_limited", 1],
  ["no_such_message", 0],
] as const)("after %s, a preview is asked for %i more times", (code, count) => {
  const { client, show } = withPreview();
  client.node.refuse("linked_message", code);
  expect([show("bob.2"), show("bob.2")]).toEqual([1, count]);
});

test("the web app keeps 200 previews", () => {
  const { client, show, text } = withPreview();
  for (let n = 2; n <= 201; n++) show(`bob.${n}`);
  expect([Object.keys(client.state.linked).length, text()]).toEqual([200, undefined]);
});
