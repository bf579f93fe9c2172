import { expect, test } from "vitest";
import { Directory } from "./directory";

test("a removed external member keeps the mark, and a full member of the same name has none", () => {
  const cleo = { name: "cleo", uid: "c1" };
  const removed = Directory.empty().updated([{ ...cleo, presence: "removed", external: true }]);
  expect([removed.size, removed.isExternal("c1"), removed.markedName("cleo")]).toEqual([
    0,
    true,
    "cleo (external)",
  ]);
  const reused = removed.updated([{ name: "cleo", uid: "c2", presence: "online" }]);
  expect([reused.markedName("cleo"), reused.markedName("cleo", "c1")]).toEqual(["cleo", "cleo (external)"]);
  expect(removed.updated([{ ...cleo, presence: "online" }]).isExternal("c1")).toBe(false);
});
