// Measures what Chromium downloads, with an empty cache, for a newcomer who signs in and sees a room. A proxy counts the
// bytes, so they include headers, icons and the WebSocket.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { FULL_CHROMIUM, join_as, worker_is_active } from "./support/browser.mjs";
import { proxy } from "./support/proxy.mjs";
import { article, stage } from "./support/stack.mjs";

/** This much takes about a second at 1 Mbit/s. */
const FIRST_LOAD_BYTES_MAX = 160 * 1024;

/** The network counts as idle after this time without HTTP traffic. The WebSocket never falls silent. */
const IDLE_MS = 2000;

let chat, ann;
before(async () => {
  // The full browser also fetches the page's icon.
  chat = await stage({ chromium: FULL_CHROMIUM });
  ann = await chat.writer("ann", "lobby");
  await ann.send("**Welcome** to the team");
});
after(() => {
  ann?.close();
  return chat?.close();
});

test("a newcomer's first load is at most 160 KiB", { timeout: 90_000 }, async (t) => {
  const downloads = await first_visit(t, "mia", "block");
  for (const { path, bytes } of downloads) t.diagnostic(`${kib(bytes).padStart(9)}  ${path}`);
  const bytes = total(downloads);
  t.diagnostic(`first load: ${kib(bytes)} of ${kib(FIRST_LOAD_BYTES_MAX)}`);
  assert.ok(total(downloads.filter(({ path }) => path.endsWith(".js"))) > 0, "the proxy has counted no script");
  assert.ok(bytes <= FIRST_LOAD_BYTES_MAX, `the first load is ${kib(bytes)}: load large or rare parts on demand`);
});

// After the sign-in, the service worker saves all other parts of the page for starts without a network. The user does
// not wait for this copy, so the limit does not cover it.
test("the offline copy downloads no asset a second time", { timeout: 90_000 }, async (t) => {
  const downloads = await first_visit(t, "ben", "allow");
  t.diagnostic(`first load and offline copy: ${kib(total(downloads))}`);
  const assets = downloads.map(({ path }) => path).filter((path) => path.startsWith("/assets/"));
  assert.deepEqual(assets, [...new Set(assets)]);
});

/** Signs in with a new browser context, and returns its downloads when the network is idle. */
async function first_visit(t, name, serviceWorkers) {
  const { address, downloads, close } = await proxy(new URL(chat.url).host);
  t.after(close);
  const page = await join_as(chat.browser, `http://${address}/`, name, { serviceWorkers });
  await article(page, "Welcome to the team").waitFor();
  if (serviceWorkers === "allow") await worker_is_active(page);
  const requests = () => downloads.filter(({ path }) => !path.startsWith("/ws"));
  let earlier;
  do {
    earlier = total(requests());
    await sleep(IDLE_MS);
  } while (total(requests()) > earlier);
  await page.context().close();
  return downloads;
}

function total(downloads) {
  return downloads.reduce((sum, { bytes }) => sum + bytes, 0);
}

function kib(bytes) {
  return `${(bytes / 1024).toFixed(1)} KiB`;
}
