// Tests the copy of the web app that the service worker keeps: starts without the bridge, and upgrades.

import assert from "node:assert/strict";

import { join_as, join_in, room_is_open, say, say_and_wait, worker_is_active } from "./support/browser.mjs";
import { enter, is, shows } from "./support/page-checks.mjs";
import { article, composer, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

let on;
let url;

test.beforeAll(async ({ browser }) => {
  on = await stage(browser, { is_restartable: true });
  url = on.url;
});
test.afterAll(async () => on?.close());

test("without the bridge the web app opens and takes a message, which arrives once when the bridge is back", async ({ browser }) => {
  const first = await join_as(browser, `${url}#ops`, "ann");
  const context = first.context();
  await say_and_wait(first, "an old message");
  await enter(first, "dev");
  await composer(first).fill("half a thought");
  await worker_is_active(first);
  await (await context.newCDPSession(first)).send("Network.clearBrowserCache");
  await first.close();
  await on.bridge().kill();

  const page = await context.newPage();
  await page.goto(url);
  await is(page, "offline");
  await expect(composer(page)).toHaveValue("half a thought");
  await room_link(page, "ops").click();
  await say(page, "from the tunnel");
  // The web app writes the room into its address after a moment.
  await page.waitForURL(`${url}#ops`);
  await page.reload();
  await article(page, "from the tunnel").and(page.locator('[data-status="pending"]')).waitFor();
  await expect(article(page, "an old message"), "the browser keeps no history").toHaveCount(0);
  await page.getByRole("button", { name: "Settings" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();

  await on.start_bridge();
  await shows(page, ["an old message", "from the tunnel"], 30_000);
  await page.reload();
  await shows(page, ["an old message", "from the tunnel"]);
});

test("a new copy replaces the older ones, and stands in for an error or silence, but not for an upgrade", async ({ browser }) => {
  const context = await browser.newContext();
  const other = await context.newPage();
  await other.goto(`${url}favicon.svg`);
  await other.evaluate(() => Promise.all(["chat / older", "chat /team/ older"].map((name) => caches.open(name))));
  await other.close();
  const page = await join_in(context, url, "bob");
  await worker_is_active(page);

  // The worker deletes the older copies of its own chat only, and keeps nothing but the web app.
  const names = () => page.evaluate(() => caches.keys());
  await expect.poll(names, "the older copy is gone").not.toContain("chat / older");
  const [foreign, own] = await names();
  assert.equal(foreign, "chat /team/ older");
  const kept = await page.evaluate(async (name) => (await (await caches.open(name)).keys()).map(({ url }) => url), own);
  assert.deepEqual(kept.filter((address) => !address.startsWith(`${url}assets/`)), [url]);

  const reload_with = async (answer) => {
    await context.unrouteAll({ behavior: "ignoreErrors" });
    await context.route(url, answer);
    await page.reload();
  };
  await reload_with((route) => route.fulfill({ status: 502, body: "Bad Gateway" }));
  await room_is_open(page);
  await reload_with(() => undefined);
  await room_is_open(page);
  const body = (await (await fetch(url)).text()).replace(/<script.*?<\/script>/g, "").replace("<body>", "<body><h1>The next version</h1>");
  // On a busy machine, the answer can come too late for the worker.
  await expect(async () => {
    await reload_with((route) => route.fulfill({ contentType: "text/html", body }));
    await page.getByRole("heading", { name: "The next version" }).waitFor({ timeout: 3000 });
  }).toPass();
});
