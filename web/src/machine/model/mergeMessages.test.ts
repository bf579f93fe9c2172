import { expect, test } from "vitest";
import { wireMessage, wireMessages } from "../testFrames";
import { applyChange, insert, keyOf, mergeMessage, mergeMessages, type MergeResult } from "./mergeMessages";
import { type Message, newRoom } from "./room";
import { fromWire } from "./wireMessages";

const message = (fields: Partial<Message> = {}): Message => ({ ...fromWire(wireMessage(5)), ...fields });
const UNSENT = { id: "5", status: "failed", problem: "no answer", text: "typed" } as const;

test.each<[Partial<Message>, Partial<Message>, MergeResult]>([
  [UNSENT, {}, "known"],
  [UNSENT, { deleted: true, text: "" }, "known"],
  [UNSENT, { edited: 7, text: "edited" }, "known"],
  [{}, { late: true }, "known"],
  [{}, { reactions: { "👍": ["bob"] } }, "known"],
  [{}, { ts: 1 }, "moved"],
])("a message with %j becomes the node's with %j", (known, received, result) => {
  const room = newRoom("lobby");
  insert(room, message(known));
  expect([mergeMessage(room, message(received), false), [...room.timeline]]).toEqual([
    result,
    [message(received)],
  ]);
});

test.each([{ uid: "lena" }, { nonce: "6" }])(
  "an unsent message with %j is another one, and never expires",
  (fields) => {
    const room = newRoom("lobby");
    insert(room, message({ ...UNSENT, ...fields }));
    expect([
      mergeMessage(room, message(), false),
      new Set(Array.from(room.timeline, keyOf)).size,
      room.timeline.countBefore(Infinity),
      room.history.newestTs,
    ]).toEqual(["new", 2, 1, 5000]);
  },
);

test.each(["hasOlder", "hasNewer"] as const)(
  "with %s and no stored message, nothing is known to fit",
  (flag) => {
    const room = newRoom("lobby");
    room.history[flag] = true;
    insert(room, message(UNSENT));
    mergeMessages(room, wireMessages(5, 6).map(fromWire));
    expect([room.timeline.length, room.history.newestTs]).toEqual([0, 6000]);
  },
);

test("a deletion removes the text and the reactions", () => {
  expect(applyChange(message({ reactions: { "👍": ["bob"] } }), { deleted: true })).toEqual(
    message({ deleted: true, text: "" }),
  );
});
