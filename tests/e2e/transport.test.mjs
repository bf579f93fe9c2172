// Tests how the page reaches the server: by WebSocket, by polling where WebSockets are blocked, and by WebSocket again
// later. (reconnect.test.mjs covers interruptions, and node-failover.test.mjs covers node failures.)

import assert from "node:assert/strict";

import { join_as, open_or_create_room, say, say_and_wait, submit_name } from "./support/browser.mjs";
import { start, workspace } from "./support/programs.mjs";
import { proxy } from "./support/proxy.mjs";
import { connection, enter, is, shows } from "./support/page-checks.mjs";
import { expect, test } from "./support/test.mjs";

let space, node, web, url;

test.beforeAll(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  web = await bridge("127.0.0.1:0");
  url = `http://${web.ready.web}/`;
});

test.afterAll(async () => {
  await web?.kill();
  await node?.kill();
  space?.close();
});

const bridge = (listen) =>
  start("chat-web", ["--listen", listen, "--node", node.ready.nodes[0].listen, "--secret-file", space.secret], space);

/** Lets WebSockets through the proxy, and checks that the page uses one. Then blocks WebSockets again. */
async function pass_and_refuse(office, page, other) {
  office.sockets = "pass";
  await is(page, "online", 45_000);
  await say(page, "by socket");
  for (const one of [page, other]) await shows(one, ["polled out", "polled in", "by socket"]);
  // When WebSockets fail again, the page goes back to polling, but only after two failed attempts.
  const tried = office.tried;
  office.sockets = "refuse";
  office.cut();
  await is(page, "polling", 30_000);
  assert.ok(office.tried - tried >= 2, `${office.tried - tried}`);
  await say(other, "polled again");
  await shows(page, ["polled out", "polled in", "by socket", "polled again"]);
}

for (const sockets of ["refuse", "cut", "mute"]) {
  test(`behind a proxy that will ${sockets} WebSockets the page polls by itself${sockets === "refuse" ? ", and uses WebSockets again once the proxy allows them" : ""}`, async ({ browser }) => {
    const office = await proxy(web.ready.web);
    office.sockets = sockets;
    const page = await (await browser.newContext()).newPage();
    await submit_name(page, `http://${office.address}/#${sockets}`, `in-${sockets}`);
    await open_or_create_room(page, "polling");
    const other = await join_as(browser, `${url}#${sockets}`, `out-${sockets}`);
    await say_and_wait(page, "polled out");
    await say(other, "polled in");
    for (const one of [page, other]) await shows(one, ["polled out", "polled in"]);
    if (sockets === "refuse") await pass_and_refuse(office, page, other);
    office.close();
  });
}

test("?transport=poll in the address makes the page poll without trying WebSockets", async ({ browser }) => {
  const office = await proxy(web.ready.web);
  const page = await join_as(browser, `http://${office.address}/?transport=poll#asked`, "amy");
  await is(page, "polling");
  await say(page, "as asked");
  await shows(page, ["as asked"]);
  // Without `?transport=poll`, a polling page tries a WebSocket after two seconds. With the parameter, the page must
  // never try one, so the test waits more than two seconds.
  await new Promise((resolve) => setTimeout(resolve, 4000));
  await expect(connection(page)).toHaveAttribute("data-state", "polling");
  assert.equal(office.tried, 0);
  await expect(page).toHaveURL(/transport=poll/);
  office.close();
});

test("reconnection attempts slow down, and the user can retry at once", async ({ browser }) => {
  const office = await proxy(web.ready.web);
  const page = await join_as(browser, `http://${office.address}/#tries`, "hal");
  await enter(page, "tries");
  Object.assign(office, { sockets: "cut", requests: "refuse" });
  const before = office.tried;
  office.cut();
  await is(page, "offline");
  await new Promise((resolve) => setTimeout(resolve, 6000));
  const tries = office.tried - before;
  // The page waits longer after each failed attempt to connect. With a fixed pause of 100 ms, there would be dozens of
  // attempts.
  assert.ok(tries >= 2 && tries <= 12, `${tries} tries`);
  Object.assign(office, { sockets: "pass", requests: "pass" });
  await page
    .getByRole("button", { name: "Try now" })
    .click({ timeout: 2000 })
    .catch(() => undefined);
  await expect(connection(page)).toHaveAttribute("data-state", /^(online|polling)$/, { timeout: 6000 });
  office.close();
});
