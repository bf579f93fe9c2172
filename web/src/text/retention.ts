/** Puts into words how long messages are kept. */
import type { Frame } from "../protocol/frames";
import { momentText } from "./time";

/** Returns the short form, such as `kept for 30 days`. 0 days mean that there is no limit. */
export function keptFor(days: number): string {
  if (days === 0) return "kept forever";
  return days === 1 ? "kept for 1 day" : `kept for ${days} days`;
}

/** States the limit of `place`, such as `#ops`. If deleting has not begun yet, also says when it begins. */
export function describeRetention(place: string, { days, from }: Frame<"retention">, now: number): string {
  const limit = `Messages in ${place} are ${keptFor(days)}.`;
  if (from === undefined) return limit;
  return `${limit} Older ones will be deleted from ${momentText(from / 1000, now)} on.`;
}
