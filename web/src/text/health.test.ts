import { expect, test } from "vitest";
import type { Alarm, AlarmLevel, BridgeStatus, NodeStatus } from "../protocol/generated";
import { bridgeDetails, nodeDetails, verdictOf } from "./health";

const verdict = (...levels: AlarmLevel[]) => verdictOf(levels.map((level) => ({ level }) as Alarm));

test("advice leaves the chat well, and an alarm outweighs warnings", () => {
  expect(verdict("advice")).toEqual({ level: "well", text: "All is well." });
  expect(verdict("warning").level).toBe("warning");
  expect(verdict("alarm", "warning", "warning")).toEqual({
    level: "alarm",
    text: "The chat has 1 alarm and 2 warnings.",
  });
});

test("a node without a report is not said to lack a backup", () => {
  const silent: NodeStatus = { name: "n1", host: "a", state: "down", since: 0, peer_address: "" };
  const up = { ...silent, server: "chat/1", free_bytes: 1 << 30, disk_bytes: 2 ** 32 };
  expect(nodeDetails(silent, String)).toBe("on a");
  expect(nodeDetails(up, String)).toBe("on a · chat/1 · 1 GiB of 4 GiB free · no nightly backup");
  expect(nodeDetails({ ...up, last_backup: 7 }, String)).toContain("last backup 7");
});

test("a bridge's certificate counts its days", () => {
  const bridge: BridgeStatus = { name: "a", host: "", state: "up", since: 0, node: "n1", entrances: ["SSH"] };
  const until = (certificate_expires: number) => bridgeDetails({ ...bridge, certificate_expires }, 5);
  expect(bridgeDetails(bridge, 5)).toBe("connected to n1 · SSH");
  expect(until(5 + 2 * 86_400e6)).toContain("certificate lasts 2 more days");
  expect(until(4)).toContain("certificate has expired");
});
