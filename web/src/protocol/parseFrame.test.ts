import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseFrame } from "./parseFrame";

const golden = readFileSync(new URL("../../../tests/golden/server.jsonl", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line.startsWith("{"));

test("`parseFrame` accepts every example frame of the protocol", () => {
  expect(golden.length).toBeGreaterThan(20);
  for (const line of golden) expect(parseFrame(JSON.parse(line)), line).toEqual(JSON.parse(line));
});

test("`parseFrame` rejects missing fields and wrong types, and accepts unknown fields", () => {
  for (const line of golden) {
    const frame = JSON.parse(line) as Record<string, unknown>;
    for (const name of Object.keys(frame)) {
      if (name === "figures" || name === "hint") continue;
      for (const wrong of [null, {}, [[]], [{}], 1e999]) {
        const isMap =
          ["since", "read", "reactions", "roots", "levels", "kept"].includes(name) ||
          frame.type === "receipts" ||
          (frame.type === "unread_messages" && name === "rooms");
        const vector = isMap && JSON.stringify(wrong) === "{}";
        if (!vector) expect(parseFrame({ ...frame, [name]: wrong }), `${name} of ${line}`).toBeNull();
      }
    }
  }
  const message = { room: "lobby", id: "a.1", from: "a", uid: "a", ts: 1, origin: "n", seq: 1, nonce: "1" };
  const frame = (overrides: object) => parseFrame({ type: "new_message", ...message, ...overrides });
  expect(frame({ more: "than is known" })).not.toBeNull();
  for (const missing of Object.keys(message)) expect(frame({ [missing]: undefined }), missing).toBeNull();
  expect(frame({ text: "whole 👍" })).not.toBeNull();
  expect(frame({ text: "half \ud83d" })).toBeNull();
  expect(frame({ reactions: { "👍": "bob" } })).toBeNull();
  expect(frame({ reactions: { "👍": [{}] } })).toBeNull();
});

test("`parseFrame` rejects values that are not frames", () => {
  for (const value of [null, 1, "x", [], [{ type: "pong" }], {}, { type: 1 }, { type: "news" }])
    expect(parseFrame(value)).toBeNull();
  for (const type of ["constructor", "__proto__", "toString"])
    expect(parseFrame(JSON.parse(`{"type":"${type}"}`))).toBeNull();
});

test("`parseFrame` removes the key __proto__, and keeps keys such as constructor", () => {
  const frame = parseFrame(
    JSON.parse('{"type":"gap","room":"lobby","since":{"__proto__":1,"constructor":2,"n1":3}}'),
  );
  expect(frame?.type === "gap" && Object.entries(frame.since)).toEqual([
    ["constructor", 2],
    ["n1", 3],
  ]);
});
