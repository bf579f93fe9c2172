// Measures what Chromium downloads, with an empty cache, for a newcomer who signs in and sees a room. A proxy counts the
// bytes, so they include headers, icons and the WebSocket.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";

import { join_as, worker_is_active } from "./support/browser.mjs";
import { proxy } from "./support/proxy.mjs";
import { article, stage } from "./support/stack.mjs";
import { test } from "./support/test.mjs";

/** This much takes about a second at 1 Mbit/s. */
const FIRST_LOAD_BYTES_MAX = 160 * 1024;

/** The bridge does not compress tiny files. */
const UNCOMPRESSED_BYTES_MAX = 512;

/** The network counts as idle after this time without HTTP traffic. The WebSocket never falls silent. */
const IDLE_MS = 2000;

let chat, ann;
test.beforeAll(async ({ full_browser }) => {
  // The full browser also fetches the web app's icon.
  chat = await stage(full_browser);
  ann = await chat.writer("ann", "lobby");
  await ann.send("**Welcome** to the team");
});
test.afterAll(() => {
  ann?.close();
  return chat?.close();
});

test("a newcomer's first load is at most 160 KiB", async ({ on_end }) => {
  const downloads = (await first_visit(on_end, "mia", "block")).map(as_packaged);
  for (const { path, encoding, chunks } of downloads.filter(({ path }) => /^\/$|\.(js|css)$/.test(path)))
    if (Buffer.concat(chunks).length > UNCOMPRESSED_BYTES_MAX) assert.equal(encoding, "br", path);
  const list = downloads.map(({ path, bytes }) => `${kib(bytes).padStart(9)}  ${path}`).join("\n");
  const bytes = total(downloads);
  console.log(`first load: ${kib(bytes)} of ${kib(FIRST_LOAD_BYTES_MAX)}`);
  assert.ok(total(downloads.filter(({ path }) => path.endsWith(".js"))) > 0, "the proxy has counted no script");
  assert.ok(bytes <= FIRST_LOAD_BYTES_MAX, `load large or rare parts on demand:\n${list}`);
});

// After the sign-in, the service worker saves all other parts of the web app for starts without a network. The user
// does not wait for this copy, so the limit does not cover it.
test("the offline copy downloads no asset a second time", async ({ on_end }) => {
  const downloads = await first_visit(on_end, "ben", "allow");
  console.log(`first load and offline copy: ${kib(total(downloads.map(as_packaged)))}`);
  const assets = downloads.map(({ path }) => path).filter((path) => path.startsWith("/assets/"));
  assert.deepEqual(assets, [...new Set(assets)]);
});

/** Signs in with a new browser context, and returns its downloads when the network is idle. */
async function first_visit(on_end, name, serviceWorkers) {
  const { address, downloads, close } = await proxy(new URL(chat.url).host);
  on_end(close);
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

/** Returns the download with its size in a release. An unoptimised build compresses less, to compile faster. */
function as_packaged(download) {
  if (download.encoding !== "br") return download;
  const served = Buffer.concat(download.chunks);
  const packaged = brotliCompressSync(brotliDecompressSync(served), { params: { [constants.BROTLI_PARAM_QUALITY]: 11 } });
  return { ...download, bytes: download.bytes - served.length + packaged.length };
}

function total(downloads) {
  return downloads.reduce((sum, { bytes }) => sum + bytes, 0);
}

function kib(bytes) {
  return `${(bytes / 1024).toFixed(1)} KiB`;
}
