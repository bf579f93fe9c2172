// Tests the web app while the chat node that serves it is killed or hangs. The user may notice a short delay, but nothing
// else.

import assert from "node:assert/strict";

import { join_as, message_rows, messages, say } from "./support/browser.mjs";
import { connection } from "./support/page-checks.mjs";
import { lasting_address, start, workspace } from "./support/programs.mjs";
import { silentProxy } from "./support/silent-proxy.mjs";
import { tcp_client } from "./support/tcp-client.mjs";
import { ALONE, expect, test } from "./support/test.mjs";

let space;
const running = [];

test.beforeEach(() => {
  space = workspace();
});

test.afterEach(async () => {
  await Promise.all(running.splice(0).map((program) => program.kill()));
  space?.close();
});

const keep = async (starting) => {
  const started = await starting;
  running.push(started);
  return started;
};

async function node(name, join = [], listen = "127.0.0.1:0") {
  const joins = join.flatMap((address) => ["--join", address]);
  const args = ["--name", name, "--listen", listen, "--peer", "127.0.0.1:0", ...joins];
  const folders = ["--data", `${space.folder}/${name}`, "--secret-file", space.secret];
  const started = await keep(start("chat-node", [...args, ...folders], space));
  return { ...started, ...started.ready.nodes[0] };
}

const bridge = (nodes) =>
  keep(start("chat-web", ["--listen", "127.0.0.1:0", ...nodes.flatMap((n) => ["--node", n.listen]), "--secret-file", space.secret], space));

const row = (page, text) => message_rows(page).filter({ hasText: text });
const shows = (page, text) => expect(row(page, text)).toBeVisible();
const sent = (page, text) => expect(row(page, text)).toHaveAttribute("data-status", "sent");

async function each_once(page, expected) {
  const shown = await messages(page);
  assert.deepEqual(shown.map((m) => expected.findIndex((e) => m.text.includes(e))), expected.map((_, i) => i));
  assert.equal(new Set(shown.map((m) => m.id)).size, shown.length);
}

test("an open web app stays connected when its node is killed", async ({ browser }) => {
  const n1 = await node("a1");
  const n2 = await node("a2", [n1.peer]);
  const web = await bridge([n1, n2]);
  const page = await join_as(browser, `http://${web.ready.web}/`, "ann");
  const other = await join_as(browser, `http://${web.ready.web}/`, "ben");
  await say(page, "before the kill");
  await shows(other, "before the kill");

  // Records every connection state of the web app from here on.
  await page.evaluate(() => {
    globalThis.states = [];
    const status = document.querySelector("[role=status][data-state]");
    new MutationObserver(() => globalThis.states.push(status.dataset.state)).observe(status, { attributes: true });
  });
  await n1.kill();
  await say(page, "into the outage");
  await shows(other, "into the outage");
  await say(other, "an answer");
  await shows(page, "an answer");
  await sent(page, "into the outage");
  const states = await page.evaluate(() => globalThis.states);
  assert.ok(!states.includes("offline") && !states.includes("connecting"), `${states}`);
  await each_once(page, ["before the kill", "into the outage", "an answer"]);
  await each_once(other, ["before the kill", "into the outage", "an answer"]);
});

test("the web app shows when its only node is lost and when it returns", ALONE, async ({ browser }) => {
  const only = await node("l1", [], await lasting_address());
  const web = await bridge([only]);
  const page = await join_as(browser, `http://${web.ready.web}/`, "ann");
  await expect(connection(page)).toHaveAttribute("data-state", "online");
  await only.kill();
  await expect(connection(page)).toHaveAttribute("data-state", "connecting", { timeout: AFTER_A_KILL_MS });

  await node("l1", [], only.listen);
  await expect(connection(page)).toHaveAttribute("data-state", "online");
});

/** A bridge leaves a silent node after five seconds. It must not wait for that when its node is killed. */
const AFTER_A_KILL_MS = 4000;

/** The failover time that the manual promises. */
const AFTER_SILENCE_MS = 15_000;

/**
 * The time limit for a polling web app to recover when its connection to the web bridge hangs. This limit is longer than
 * the two above, because the browser may first try its other keep-alive connections, which hang too.
 */
const POLLING_ANOTHER_WAY_MS = 30_000;

/** Makes the page record the time at which `text` appears, because polling from the test would distort that time. */
const note = (page, text) =>
  page.evaluate((text) => {
    const log = document.querySelector("[role=log]");
    const look = () => log.innerText.includes(text) && (globalThis.shown_at ??= Date.now());
    new MutationObserver(look).observe(log, { childList: true, subtree: true });
  }, text);

const shown_at = async (page) =>
  (await page.waitForFunction(() => globalThis.shown_at, null, { polling: 100, timeout: 40_000 })).jsonValue();

async function shows_once(page, expected) {
  const shown = (await messages(page)).flatMap((m) => expected.filter((text) => m.text.includes(text)));
  assert.deepEqual(shown.sort(), [...expected].sort());
}

/** Connects ben to a node over TCP. `received` lists the texts of the messages that have reached him from others. */
async function ben_at({ listen }, on_end) {
  const received = [];
  const ben = await tcp_client(listen, { name: "ben" }, "lobby", (frame) => {
    if (frame.type === "new_message" && frame.from !== "ben") received.push(frame.text);
  });
  on_end(ben.close);
  return { ...ben, received };
}

/**
 * Starts two nodes and calls `lose`, which kills or suspends the first. Returns the time until the web app shows a message
 * from the second node, in ms.
 */
async function lose_a_node(browser, on_end, search, lose) {
  const n1 = await node("n1");
  const n2 = await node("n2", [n1.peer]);
  const web = await bridge([n1, n2]);
  const page = await join_as(browser, `http://${web.ready.web}/${search}`, "ann");
  const ben = await ben_at(n2, on_end);
  await ben.send("before");
  await shows(page, "before");

  await note(page, "meanwhile");
  const lost_at = Date.now();
  lose(n1);
  await Promise.all([ben.send("meanwhile"), say(page, "into the outage")]);
  await shows(page, "meanwhile");
  const took_ms = (await shown_at(page)) - lost_at;
  await sent(page, "into the outage");
  await ben.send("later");
  await shows(page, "later");
  await shows_once(page, ["before", "meanwhile", "into the outage", "later"]);
  await expect.poll(() => ben.received).toEqual(["into the outage"]);
  return took_ms;
}

/**
 * Makes the web app's open connections to the web bridge drop all data without closing; new connections still work.
 * Returns the time until the web app shows a new message, in ms.
 */
async function lose_the_way(browser, on_end, search) {
  const n1 = await node("n1");
  const web = await bridge([n1]);
  const to_web = await silentProxy(web.ready.web);
  on_end(to_web.close);
  const page = await join_as(browser, `http://${to_web.address}/${search}`, "ann");
  const ben = await ben_at(n1, on_end);
  await ben.send("before");
  await shows(page, "before");
  await note(page, "meanwhile");
  to_web.silence();
  const lost_at = Date.now();
  await ben.send("meanwhile");
  await say(page, "into the outage");
  const took_ms = (await shown_at(page)) - lost_at;
  // The web app sent this message over the dead connection. It receives no response, so it sends the message again.
  await expect.poll(() => ben.received, { timeout: 60_000 }).toEqual(["into the outage"]);
  await shows_once(page, ["before", "meanwhile", "into the outage"]);
  return took_ms;
}

for (const [transport, search] of [["WebSocket", ""], ["polling", "?transport=poll"]]) {
  test(`over ${transport}, a web app whose node is killed waits for no timeout`, ALONE, async ({ browser, on_end }) => {
    expect(await lose_a_node(browser, on_end, search, (lost) => void lost.kill())).toBeLessThan(AFTER_A_KILL_MS);
  });

  test(`over ${transport}, a web app whose node hangs recovers`, async ({ browser, on_end }) => {
    expect(await lose_a_node(browser, on_end, search, (lost) => lost.pause())).toBeLessThan(AFTER_SILENCE_MS);
  });

  test(`over ${transport}, a web app whose connection to the bridge hangs recovers`, async ({ browser, on_end }) => {
    expect(await lose_the_way(browser, on_end, search)).toBeLessThan(search === "" ? AFTER_SILENCE_MS : POLLING_ANOTHER_WAY_MS);
  });
}
