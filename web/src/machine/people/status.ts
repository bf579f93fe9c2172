/** A status that ends by itself. */

import type { State } from "../model/state";

/** Returns the field of `profile` for a time by the browser's clock, in milliseconds. */
export function statusEnd({ connection }: State, until?: number | null): { status_until?: number } {
  return until ? { status_until: Math.round((until - connection.clockAhead) * 1000) } : {};
}
