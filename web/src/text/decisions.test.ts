import { expect, test } from "vitest";
import { toRecord } from "./decisions";

test("an old node's entry names who did what to whom", () => {
  const entry = { ts: 1, node: "n1-aaaa2222" };
  expect(toRecord({ ...entry, by: "alice", did: "remove", user: "bob", why: "spam" }).text).toBe(
    "alice: remove (bob): spam",
  );
  expect(toRecord({ ...entry, by: null, did: "access open" }).text).toBe("An operator on n1: access open");
});
