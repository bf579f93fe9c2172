// Tests that a web app which is open during an upgrade reloads once, and keeps what the user has written.

import { join_as, room_is_open, say } from "./support/browser.mjs";
import { scripted } from "./support/scripted-server.mjs";
import { article, composer } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

test("after an upgrade the web app reloads by itself, keeps its draft and its unsent message, and does not reload again", async ({ browser, on_end }) => {
  // The server acknowledges no message.
  const server = await scripted({ respond: ({ type }) => (type === "send" ? { type: "pong", time: 0 } : undefined) });
  // The service worker would answer from its copy, before the routes below.
  const page = await join_as(browser, server.url, "mia", { serviceWorkers: "block" });
  on_end(server.close);
  // From now on, the server claims to have a newer version, and lacks a part of the old one.
  const newer = '<script type="module" src="./assets/newer.js"></script><div id="app"></div>';
  await page.route(server.url, (route) =>
    route.request().isNavigationRequest() ? route.continue() : route.fulfill({ body: newer }),
  );
  await page.route(/\/assets\/Switcher-/, (route) => route.fulfill({ status: 404 }));

  await say(page, "not stored yet");
  await composer(page).fill("half a thought");
  const reloaded = page.waitForEvent("load");
  server.cut();
  await reloaded;
  await room_is_open(page);
  await expect(composer(page)).toHaveValue("half a thought");
  await article(page, "not stored yet").waitFor();

  // The reload has brought the old version again.
  await page.keyboard.press("Control+k");
  await page.getByText("The web app may be out of date").waitFor();
  await page.getByText("The web app is out of date. Reload it.").waitFor();
});
