// Tests the web app at servers that answer, but are cut off, give no session, or are behind a slow line. The tests
// mostly wait, so they run side by side.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { join_as, room_is_open, say_and_wait } from "./support/browser.mjs";
import { machines } from "./support/machines.mjs";
import { article, shows } from "./support/page-checks.mjs";
import { stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

const TRANSPORTS = [["a WebSocket", ""], ["polling", "?transport=poll"]];

const visit = (browser, url, name) => join_as(browser, url, name, { serviceWorkers: "block" });

const status = (page) => page.getByRole("status", { name: "Connection" });

test.describe("unfit servers", () => {
  test("the web app at a lone survivor says so, and takes its messages along to a fitter machine", async ({ browser, on_end }) => {
    const chat = await machines(on_end, ["a", "b", "c"]);
    const [a, ...others] = chat.all;
    const pages = await Promise.all(TRANSPORTS.map(([, query], at) => visit(browser, `${chat.url}${query}#room${at}`, `ann${at}`)));
    const each_page = (act) => Promise.all(pages.map(act));
    await each_page((page) => say_and_wait(page, "before"));
    await pages[0].locator("[data-state=online]").waitFor();

    await Promise.all(others.flatMap(({ node, bridge }) => [node.kill(), bridge.kill()]));
    await each_page(async (page) => {
      await say_and_wait(page, "the database is on fire");
      await page.getByRole("alert").getByText("Some people may not see new messages yet").waitFor();
      await article(page, "on fire").getByTitle("Saved on a server that is cut off").waitFor();
      await status(page).getByText("Cut off").waitFor();
      await expect(article(page, "on fire").getByText("Sent")).toHaveCount(0);
    });

    // The other two return at new ports, so the first bridge still answers, but reaches no node.
    await a.node.kill();
    await others[0].start_node();
    await others[1].start_node(["--join", others[0].node.ready.nodes[0].peer]);
    await others[0].start_bridge();
    await each_page(async (page) => {
      await status(page).getByText(/Connected to [bc]/).waitFor({ timeout: 60_000 });
      await article(page, "on fire").getByText("Sent").waitFor();
      await page.reload();
      await shows(page, ["before", "the database is on fire"]);
    });
  });

  test("the web app passes a machine that answers the race under two names, but gives no session", async ({ browser, on_end }) => {
    const chat = await machines(on_end, ["a", "b"]);
    const refusal = { type: "error", code: "unavailable", message: "not now" };
    const faults = [
      ["", () => {}],
      ["", (socket, re) => socket.send(JSON.stringify({ ...refusal, re }))],
      ["?transport=poll", () => assert.fail("a web app that polls has opened a WebSocket")],
    ];
    const passes = async ([query, on_sign_in], at) => {
      const page = await visit(browser, chat.url + query, `ann${at}`);
      await page.routeWebSocket(/\/\/(chat|a)\.localhost/, (socket) => {
        const server = socket.connectToServer();
        socket.onMessage((text) => (text.includes("user_join") ? on_sign_in(socket, JSON.parse(text).re) : server.send(text)));
      });
      // The web app also polls if its first WebSocket is slow to open.
      await page.route(/\/\/(chat|a)\.localhost.*\/send/, (route) => route.fulfill({ status: 503, json: refusal }));
      await page.reload();
      // An unanswered sign-in takes 25 seconds under each name.
      await status(page).and(page.getByTitle(/^Connected to b\b/)).waitFor({ timeout: 150_000 });
      await say_and_wait(page, `hello ${at}`);
    };
    await Promise.all(faults.map(passes));
  });

  test("a room whose messages take longer than all timeouts opens on the same connection", async ({ browser, on_end }) => {
    const chat = await stage(browser);
    on_end(chat.close);
    const ben = await chat.writer("ben", "logs");
    on_end(ben.close);
    // 140 kB, with characters of several bytes at the ends of the parts.
    const text = (number) => `${number} ${"a日本語 ".repeat(320)}end`;
    for (let number = 1; number <= 40; number++) await ben.send(text(number));
    const opens = async ([name, query], at) => {
      const line = await slow_line(on_end, new URL(chat.url).port);
      const page = await visit(browser, line.url + query, `ann${at}`);
      await page.locator(`[data-state=${query ? "polling" : "online"}]`).waitFor();
      let connections = 0;
      page.on("websocket", () => connections++);
      page.on("request", (request) => request.postData()?.includes("user_join") && connections++);
      line.bytes_a_second = 8000;
      await page.evaluate(() => (location.hash = "logs"));
      await article(page, text(40)).waitFor({ timeout: 60_000 });
      await room_is_open(page);
      assert.equal(connections, 0, `new connections with ${name}`);
    };
    await Promise.all(TRANSPORTS.map(opens));
  });
});

/** Opens a relay that loses nothing, and passes `bytes_a_second` to the browser on each connection. */
async function slow_line(on_end, port) {
  const line = { bytes_a_second: Infinity };
  const pass_slowly = async (from, to) => {
    for await (const chunk of from)
      for (let at = 0; at < chunk.length; at += 1000) {
        to.write(chunk.subarray(at, at + 1000));
        if (line.bytes_a_second < Infinity) await sleep(1e6 / line.bytes_a_second);
      }
  };
  const server = createServer((near) => {
    const far = near.pipe(connect(port, "127.0.0.1"));
    near.on("error", () => far.destroy());
    pass_slowly(far, near).then(() => near.end(), () => near.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  on_end(() => server.close());
  return Object.assign(line, { url: `http://127.0.0.1:${server.address().port}/` });
}
