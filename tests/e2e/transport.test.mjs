// Tests how the web app reaches the server: by WebSocket, by polling where WebSockets are blocked, and by WebSocket
// again later. (reconnect.test.mjs covers interruptions, and node-failover.test.mjs covers node failures.)

import assert from "node:assert/strict";

import { open_or_create_room, say_and_wait, submit_name } from "./support/browser.mjs";
import { is, shows } from "./support/page-checks.mjs";
import { proxy } from "./support/proxy.mjs";
import { stage } from "./support/stack.mjs";
import { test } from "./support/test.mjs";

let chat;
test.beforeAll(async ({ browser }) => (chat = await stage(browser)));
test.afterAll(() => chat?.close());

/** Opens the web app behind a proxy that treats WebSockets as `sockets` says, and exchanges a message each way by polling. */
async function poll_behind_proxy(on_end, sockets) {
  const room = sockets;
  const office = await proxy(chat.bridge().ready.web);
  on_end(office.close);
  office.sockets = sockets;
  const page = await (await chat.browser.newContext()).newPage();
  await submit_name(page, `http://${office.address}/#${room}`, `in-${sockets}`);
  await open_or_create_room(page, "polling");
  const other = await chat.writer(`out-${sockets}`, room);
  on_end(other.close);

  await say_and_wait(page, "polled out");
  await other.send("polled in");
  await shows(page, ["polled out", "polled in"]);
  assert.deepEqual(await other.texts(), ["polled out", "polled in"]);
  return { office, page, other };
}

for (const sockets of ["cut", "mute"]) {
  test(`behind a proxy that will ${sockets} WebSockets the web app polls by itself`, async ({ on_end }) => {
    await poll_behind_proxy(on_end, sockets);
  });
}

test("behind a proxy that will refuse WebSockets the web app polls by itself, and uses them whenever the proxy allows it", async ({ on_end }) => {
  const { office, page, other } = await poll_behind_proxy(on_end, "refuse");
  office.sockets = "pass";
  await is(page, "online", 45_000);
  await say_and_wait(page, "by socket");
  await shows(page, ["polled out", "polled in", "by socket"]);
  assert.deepEqual(await other.texts(), ["polled out", "polled in", "by socket"]);

  // When WebSockets fail again, the web app goes back to polling.
  office.sockets = "refuse";
  office.cut();
  await is(page, "polling", 30_000);
  await other.send("polled again");
  await shows(page, ["polled out", "polled in", "by socket", "polled again"]);
});
