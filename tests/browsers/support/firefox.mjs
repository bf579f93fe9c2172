// Drives a headless Firefox with Puppeteer, over WebDriver BiDi.
// @ts-check

import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { join } from "node:path";

import { on_path, root } from "../../e2e/support/programs.mjs";
import { DEADLINE_MS } from "./driver.mjs";

/** @import { Driver, Surroundings } from "./driver.mjs" */

/** @type {typeof import("../../../web/node_modules/puppeteer-core/lib/types.js")} */
const puppeteer = createRequire(join(root, "web/package.json"))("puppeteer-core");

/** Firefox's flags for a fine pointer that can hover. Without a mouse, it would report no pointer at all. */
const MOUSE = 2 | 4;

/**
 * @param {Surroundings} surroundings
 * @returns {Promise<Driver>}
 */
export async function start_firefox({ folder, env, log_file, on_end }) {
  const executablePath = on_path("firefox-esr", "firefox");
  assert.ok(executablePath, "Firefox is not installed");
  const browser = await puppeteer.launch({
    browser: "firefox",
    executablePath,
    env,
    userDataDir: join(folder, "profile"),
    extraPrefsFirefox: {
      ...(await stay_on_loopback(on_end)),
      "ui.primaryPointerCapabilities": MOUSE,
      "ui.allPointerCapabilities": MOUSE,
    },
    timeout: DEADLINE_MS,
    protocolTimeout: DEADLINE_MS,
  });
  on_end(() => browser.close());
  browser.process()?.stderr?.on("data", (chunk) => appendFileSync(log_file, chunk));

  // The first tab leaves the focus in the address bar.
  const page = await browser.newPage();
  page.setDefaultTimeout(DEADLINE_MS);

  return {
    open: (url) => page.goto(url),
    evaluate: (script, ...args) => page.evaluate(script, ...args),
    move_mouse: ({ x, y }) => page.mouse.move(x, y),
    click: ({ x, y }) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    async press(...keys) {
      for (const key of keys) await page.keyboard.down(key);
      for (const key of keys.toReversed()) await page.keyboard.up(key);
    },
    async choose_file(selector, path) {
      const input = await page.$(selector);
      assert.ok(input, `nothing matches ${selector}`);
      await (await input.toElement("input")).uploadFile(path);
    },
    resize: (size) => page.setViewport(size),
    screenshot: () => page.screenshot(),
  };
}

/**
 * Starts a proxy that drops every connection, and returns the preferences that send Firefox's own requests there, such
 * as those for updates. Firefox uses no proxy for loopback addresses.
 * @param {Surroundings["on_end"]} on_end
 */
async function stay_on_loopback(on_end) {
  const proxy = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  on_end(() => proxy.close());
  await once(proxy, "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (proxy.address());
  return {
    "network.proxy.type": 1,
    "network.proxy.http": "127.0.0.1",
    "network.proxy.http_port": port,
    "network.proxy.ssl": "127.0.0.1",
    "network.proxy.ssl_port": port,
    "network.proxy.allow_bypass": false,
    "network.proxy.failover_direct": false,
    "network.dns.disabled": true,
    "network.captive-portal-service.enabled": false,
    "network.connectivity-service.enabled": false,
  };
}
