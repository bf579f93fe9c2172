// Taps as a person does. A script's taps follow each other so fast that the browser takes two for a double tap, and the
// web app ignores the second half of that.

import { setTimeout as sleep } from "node:timers/promises";

/** Chromium counts a tap within 400 ms of the previous one as the same gesture. */
const DOUBLE_TAP_MS = 500;

const tapped_at = new WeakMap();

export async function tap(locator) {
  const page = locator.page();
  const since_last_ms = performance.now() - (tapped_at.get(page) ?? -Infinity);
  await sleep(Math.max(0, DOUBLE_TAP_MS - since_last_ms));
  await locator.tap();
  tapped_at.set(page, performance.now());
}
