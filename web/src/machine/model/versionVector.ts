/**
 * A version vector records which events the web app has received. It maps each server log (`origin`) to the highest
 * sequence number (`seq`) received from that log.
 */
import type { Vector } from "../../protocol/frames";

export function covers(vector: Vector, origin: string, seq: number): boolean {
  return (vector[origin] ?? 0) >= seq;
}

export function coversAll(vector: Vector, other: Vector): boolean {
  return Object.entries(other).every(([origin, seq]) => covers(vector, origin, seq));
}

/**
 * Records in `vector` that the web app has received all events of the server log `origin` up to and including `seq`.
 */
export function advance(vector: Vector, origin: string, seq: number): void {
  if (!covers(vector, origin, seq)) vector[origin] = seq;
}

/** Merges the version vector `other` into the vector `into`, keeping the higher sequence number for each origin. */
export function merge(into: Vector, other: Vector): void {
  for (const origin of Object.keys(other)) advance(into, origin, other[origin] ?? 0);
}

export function isEmpty(vector: Vector): boolean {
  return Object.keys(vector).length === 0;
}

const DAY_US = 86_400_000_000;

/** Returns whether the vector covers the message. Its entry `retired` stands for all messages before a certain day. */
export function coversMessage(
  vector: Vector,
  { origin, seq, ts }: { origin: string; seq: number; ts: number },
): boolean {
  return covers(vector, origin, seq) || ts < Math.floor((vector["retired"] ?? 0) / 2 ** 37) * DAY_US;
}
