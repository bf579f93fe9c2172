/** Puts the chat's health into words. All results are sanitized. */
import type { Alarm, BridgeStatus, NodeStatus } from "../protocol/generated";
import { formatSize } from "./fileNames";
import { sanitizeLine } from "./sanitize";

const DAY_US = 86_400_000_000;

/** Advice is no trouble. */
export function verdictOf(all: Alarm[]): { level: "alarm" | "warning" | "well"; text: string } {
  const alarms = all.filter(({ level }) => level === "alarm").length;
  const warnings = all.filter(({ level }) => level === "warning").length;
  const counts = [alarms > 0 && counted(alarms, "alarm"), warnings > 0 && counted(warnings, "warning")];
  if (alarms + warnings === 0) return { level: "well", text: "All is well." };
  const text = `The chat has ${counts.filter(Boolean).join(" and ")}.`;
  return { level: alarms > 0 ? "alarm" : "warning", text };
}

export function troubleText({ node, text }: { node: string; text: string }): string {
  return sanitizeLine(node === "" ? text : `${node}: ${text}`);
}

export function nodeDetails(node: NodeStatus, timeText: (ts: number) => string): string {
  const { free_bytes: free, disk_bytes: disk, last_backup: backup } = node;
  return listed([
    node.host && `on ${node.host}`,
    node.server,
    free !== undefined && `${formatSize(free)}${disk === undefined ? "" : ` of ${formatSize(disk)}`} free`,
    // A node that has sent no report may well have a backup.
    backup === undefined ? node.server && "no nightly backup" : `last backup ${timeText(backup)}`,
  ]);
}

export function bridgeDetails(bridge: BridgeStatus, now: number): string {
  const days = Math.floor(((bridge.certificate_expires ?? now) - now) / DAY_US);
  const certificate = days < 0 ? "certificate has expired" : `certificate lasts ${counted(days, "more day")}`;
  return listed([
    bridge.host && `on ${bridge.host}`,
    bridge.node && `${bridge.state === "up" ? "connected" : "last connected"} to ${bridge.node}`,
    bridge.certificate_expires !== undefined && certificate,
    ...bridge.entrances,
  ]);
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function listed(parts: (string | false | undefined)[]): string {
  return sanitizeLine(parts.filter(Boolean).join(" · "));
}
