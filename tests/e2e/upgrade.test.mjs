// Tests that a page which is open during an upgrade reloads once, and keeps what the user has written.

import { join_as, room_is_open, say } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { article, composer } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

/** Opens the page at a server that acknowledges no message. From then on, the server claims to have a newer page. */
async function open_old_page(browser, on_end) {
  const server = await scripted({ respond: ({ type }) => (type === "send" ? { type: "pong", time: 0 } : undefined) });
  // The service worker would answer from its copy, before the routes below.
  const page = await join_as(browser, server.url, "mia", { serviceWorkers: "block" });
  on_end(server.close);
  const newer = '<script type="module" src="./assets/newer.js"></script><div id="app"></div>';
  await page.route(server.url, (route) =>
    route.request().isNavigationRequest() ? route.continue() : route.fulfill({ body: newer }),
  );
  await page.route(/\/assets\/Switcher-/, (route) => route.fulfill({ status: 404 }));
  return { page, server };
}

test("after an upgrade the page reloads by itself, and keeps its draft and its unsent message", async ({ browser, on_end }) => {
  const { page, server } = await open_old_page(browser, on_end);
  await say(page, "not stored yet");
  await composer(page).fill("half a thought");
  const reloaded = page.waitForEvent("load");
  server.cut();
  await reloaded;
  await room_is_open(page);
  await expect(composer(page)).toHaveValue("half a thought");
  await article(page, "not stored yet").waitFor();
});

test("a part that is gone reloads the page, but only once", async ({ browser, on_end }) => {
  const { page } = await open_old_page(browser, on_end);
  await Promise.all([page.waitForEvent("load"), page.keyboard.press("Control+k")]);
  await room_is_open(page);
  await page.keyboard.press("Control+k");
  await page.getByText("This page is out of date. Reload it.").waitFor();
});

test("the page does not reload while a draft cannot be saved", async ({ browser, on_end }) => {
  const { page } = await open_old_page(browser, on_end);
  await page.evaluate(() => (Storage.prototype.setItem = new Proxy(Storage.prototype.setItem, {
    apply: (save, storage, args) => storage === sessionStorage && save.apply(storage, args),
  })));
  await composer(page).fill("only here");
  await page.keyboard.press("Control+k");
  await page.getByText("The page may be out of date").waitFor();
  await Promise.all([page.waitForEvent("load"), composer(page).press("x").then(() => composer(page).fill(""))]);
});
