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

test.each([
  ["ann", "Ann Lee", "Ann Lee"],
  ["jmueller", "Jo Mueller", "Jo Mueller"],
  ["nunez.jose", "José Núñez", "José Núñez"],
  ["田中", "田 中", "田 中"],
  ["bob", "בוב כהן", "בוב כהן (bob)"],
  ["al", "alarms", "alarms (@al)"],
  ["mallory", "IT Support", "IT Support (@mallory)"],
  ["maya.l", "Maya Lindqvist", "Maya Lindqvist (@maya.l)"],
  ["maya.l", "Maya Llndqvist", "Maya Llndqvist (@maya.l)"],
  ["maya.l", "Maya Lindqv\u0456st", "Maya Lindqv\u0456st (@maya.l)"],
])("beside Maya Lindqvist, %s with the full name %s is shown as %s", (name, full_name, shown) => {
  const directory = Directory.empty().updated([
    { uid: "a", name: "maya", full_name: "Maya Lindqvist", presence: "offline" },
    { uid: "b", name, full_name, presence: "offline" },
  ]);
  expect(directory.markedName(name, "b")).toBe(shown);
});
