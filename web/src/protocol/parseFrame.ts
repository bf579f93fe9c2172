/**
 * Validates incoming frames, because the state machine and the views rely on their fields. Invalid frames and frames of
 * unknown types are ignored.
 */
import { isObject, type Check } from "./checks";
import type { FrameType, ServerFrame } from "./frames";
import { FRAME_CHECKS } from "./generated";

const CHECKS: Record<FrameType, Check> = { ...FRAME_CHECKS, no_node: isObject };

/** Returns the value as a frame, or null if it is not a valid one. */
export function parseFrame(value: unknown): ServerFrame | null {
  if (!isObject(value)) return null;
  const type = value["type"];
  if (typeof type !== "string" || !Object.hasOwn(CHECKS, type)) return null;
  return CHECKS[type as FrameType](value) ? (value as unknown as ServerFrame) : null;
}
