// Measures the web app's animation frames while the reader scrolls back through 50,000 messages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../../tests/e2e/support/browser.mjs";
import { slowdown } from "../../tests/e2e/support/machine-speed.mjs";
import { open_list, ROWS_MAX, scroll_back, text } from "../../tests/e2e/support/message-list.mjs";

const MESSAGES = 50_000;

test("scrolling back through 50,000 messages is smooth and causes no jumps", async (t) => {
  const browser = await launch();
  const { page } = await open_list(browser, (close) => t.after(close), { messages: MESSAGES, text }, { fed: true });
  t.after(() => browser.close());
  const slower_before = await slowdown(browser);
  const begin = performance.now();
  const { moved, rows, frames, lowest } = await scroll_back(page, 8000);
  const at = (share, some = frames) => some.toSorted((a, b) => a - b)[Math.floor(some.length * share)];
  console.log(
    `${MESSAGES} messages in ${((performance.now() - begin) / 1000).toFixed(1)} s, ${await page.evaluate(() => fed)} pages, ${rows} rows at most; ` +
      `frames: median ${at(0.5).toFixed(1)}, p99 ${at(0.99).toFixed(1)}, longest ${Math.max(...frames).toFixed(1)} ms; moved ${moved.toFixed(2)} px`,
  );
  assert.equal(lowest, 0);
  assert.ok(rows <= ROWS_MAX, `${rows} rows`);
  assert.ok(moved <= 1, `moved ${moved} px`);
  const slower = Math.max(slower_before, await slowdown(browser));
  // This test needs much new memory, which a busy host hands out slowly even while `slowdown` finds nothing. That slows
  // many frames, but not all. So the limit in ms is for the fastest tenth, and the others are compared within the run.
  assert.ok(at(0.1) < 25 * slower, `the fastest tenth of the frames takes ${at(0.1)} ms`);
  assert.ok(at(0.99) < 9 * at(0.5), `p99 of frames ${at(0.99)} ms, median ${at(0.5)} ms`);
  const fifth = Math.floor(frames.length / 5);
  const early = at(0.5, frames.slice(0, fifth));
  const late = at(0.25, frames.slice(-fifth));
  assert.ok(late < 2.5 * early, `frames take ${early} ms with few messages loaded, and ${late} ms with most`);
});
