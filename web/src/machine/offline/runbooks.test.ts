import { expect, test } from "vitest";
import type { ServerFrame, WireMessage } from "../../protocol/frames";
import { OfflineCopy } from "../model/offlineCopy";
import { PIN } from "../model/reactionSigns";
import { TestClient } from "../testClient";
import { newMessageFrame, updateFrame, wireMessage } from "../testFrames";
import { onPinnedFile, onPinnedFileFailed } from "./pinnedFiles";

const PINNED = { reactions: { [PIN]: ["bob"] } };
const RESET = { key: "k", from: 0, saved: [] };

function copyOf(messages: WireMessage[]): OfflineCopy {
  const copy = new OfflineCopy("mia");
  copy.applyAnswer([{ room: "lobby", reset: RESET, messages }]);
  return copy;
}

const pathOf = (n: number, size = 10, name = "a.md"): string =>
  `files/bob.${n}/${"0".repeat(32)}-${size}/${name}`;
const pinWith = (n: number, path = pathOf(n)): WireMessage =>
  wireMessage(n, { ...PINNED, text: `[a](/${path})` });

/** Answers the web app's downloads, and returns the paths of the files that it then has. */
function download(client: TestClient): string[] {
  const { copy } = client.state.offline;
  for (client.settle(500); copy.fetching !== null; client.settle(500))
    client.run(onPinnedFile, copy.fetching, "text");
  return Object.keys(copy.files);
}

test("a busy thread displaces neither the room's messages nor the replies to a pin", () => {
  const copy = copyOf([wireMessage(1, PINNED), wireMessage(2, { reply_to: "bob.1" }), wireMessage(3)]);
  copy.applyLive(newMessageFrame(4, { reply_to: "bob.2" }));
  for (let n = 5; n < 605; n++) copy.applyLive(newMessageFrame(n, { reply_to: "bob.3" }));
  expect(
    copy
      .newest("lobby")
      .slice(0, 5)
      .map(({ text }) => text),
  ).toEqual(["m1", "m2", "m3", "m4", "m555"]);
  expect(copy.thread("lobby", "bob.3")).toMatchObject({ replies: 600, leftOut: 550 });
});

test("a deleted reply is not reported as left out", () => {
  const copy = copyOf([wireMessage(1)]);
  copy.applyLive(newMessageFrame(2, { reply_to: "bob.1" }));
  copy.applyLive(updateFrame(3, "bob.2", { deleted: true }));
  expect(copy.thread("lobby", "bob.1")).toMatchObject({ replies: 0, leftOut: 0 });
});

test("an old first message stays if its reply comes on the next page", () => {
  const copy = copyOf([]);
  const reply = wireMessage(9, { reply_to: "bob.1" });
  copy.applyAnswer([
    { room: "lobby", reset: { ...RESET, from: reply.ts }, messages: [wireMessage(1)] },
    { room: "lobby", messages: [reply] },
  ]);
  expect(copy.thread("lobby", "bob.1").messages).toHaveLength(2);
});

test("the newest pinned files get the budget, and large files and images none", () => {
  const paths = [
    ...Array.from({ length: 40 }, (_, n) => pathOf(n + 1, 256 << 10)),
    pathOf(41, 300_000),
    pathOf(42, 10, "a.png"),
  ];
  const client = TestClient.member(paths.map((path, n) => pinWith(n + 1, path)));
  expect(download(client)).toEqual(paths.slice(8, 40).reverse());
});

test.each<[string, ServerFrame]>([
  ["unpinned", updateFrame(2, "bob.1", { reactions: {} })],
  ["edited away", updateFrame(2, "bob.1", { text: "gone", edited: 5 })],
  ["deleted", updateFrame(2, "bob.1", { deleted: true })],
])("a file leaves the copy when it is %s", (_how, frame) => {
  const client = TestClient.member([pinWith(1)]);
  expect(download(client)).toEqual([pathOf(1)]);
  client.receive(frame);
  expect(download(client)).toEqual([]);
});

test("a failed download holds up no other file, and is tried again", () => {
  const client = TestClient.member([pinWith(1), pinWith(2)]);
  client.settle(500);
  client.run(onPinnedFileFailed, pathOf(2));
  expect(download(client)).toEqual([pathOf(1)]);
  for (let second = 0; second < 30; second++) client.settle(1000);
  expect(download(client)).toHaveLength(2);
});
