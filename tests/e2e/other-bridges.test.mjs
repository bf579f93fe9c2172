// Tests the web app while its bridge is silent, has no node, or has a new address.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";

import { join_as, join_in, room_is_open, say, say_and_wait, worker_is_active } from "./support/browser.mjs";
import { machines } from "./support/machines.mjs";
import { article, is, shows } from "./support/page-checks.mjs";
import { until } from "./support/programs.mjs";
import { choose, CLIP, png } from "./support/sample-files.mjs";
import { composer } from "./support/stack.mjs";
import { tcp_client } from "./support/tcp-client.mjs";
import { expect, test } from "./support/test.mjs";

/** The failover time that the manual promises. */
const GOES_ON_MS = 15_000;

async function send_files(page, text, files) {
  await choose(page, files);
  await say(page, text);
}

const shows_image = (page, name) =>
  expect(page.getByRole("link", { name: `Image ${name}` }).locator("img")).not.toHaveJSProperty("naturalWidth", 0);

async function in_time(what, act) {
  const began = Date.now();
  await act();
  const ms = Date.now() - began;
  console.log(`${what}: ${ms} ms`);
  assert.ok(ms < GOES_ON_MS, `${what} took ${ms} ms`);
}

for (const [state, query] of [["online", ""], ["polling", "?transport=poll"]])
  test(`a web app that is ${state} goes on while two of three machines go silent in turn`, async ({ browser, on_end }) => {
    const chat = await machines(on_end, ["a", "b", "c"]);
    const [a, b, c] = chat.all;
    const page = await join_as(browser, chat.url + query, "ann");
    await send_files(page, "before", { "old.png": png(40, 30), "notes.txt": "first line" });
    await shows(page, ["before"]);
    await worker_is_active(page);
    const asked = [];
    page.on("request", (request) => request.url().includes("/files/") && asked.push(new URL(request.url()).origin));

    a.go_silent();
    await in_time("the open page", async () => {
      await say(page, "into the silence");
      await send_files(page, "an upload", { "new.png": png(50, 30) });
      await shows(page, ["before", "into the silence", "an upload"]);
      await shows_image(page, "new.png");
    });
    await page.getByRole("button", { name: "Settings" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
    await composer(page).fill("half a thought");

    await in_time("a reload", async () => {
      await page.reload();
      await shows(page, ["before", "into the silence", "an upload"]);
      await shows_image(page, "old.png");
      await article(page, "first line").waitFor();
    });
    await is(page, state);
    await expect(composer(page)).toHaveValue("half a thought");
    assert.ok(page.url().startsWith(chat.url));
    const saving = page.waitForEvent("download");
    await page.getByRole("link", { name: "Download notes.txt" }).click();
    const saved = await saving;
    assert.deepEqual([saved.suggestedFilename(), readFileSync(await saved.path(), "utf8")], ["notes.txt", "first line"]);

    [b, c].find(({ origin }) => origin === asked.at(-1)).go_silent();
    await in_time("the last machine", async () => {
      await say(page, "still here");
      await shows(page, ["before", "into the silence", "an upload", "still here"]);
    });
  });

test("a web app leaves a bridge that has no node, and plays a video from the other", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"]);
  const [a, b] = chat.all;
  const page = await join_as(browser, chat.url, "ann");
  await send_files(page, "a clip", { "clip.webm": CLIP });
  await shows(page, ["a clip"]);
  await until("the second node has the clip", async () => {
    const link = new URL(await page.getByRole("link", { name: "Download clip.webm" }).getAttribute("href"));
    return (await fetch(`http://${b.address}${link.pathname}`)).ok;
  });
  // The second node returns at an address that the first bridge does not know.
  await Promise.all([a.node.kill(), b.node.kill(), b.bridge.kill()]);
  await say(page, "without a node");
  await page.getByText("Server unavailable").first().waitFor();
  await b.start_node();
  await b.start_bridge();
  await shows(page, ["a clip", "without a node"]);
  await page.getByRole("button", { name: "Load to play" }).click();
  await expect
    .poll(() => page.locator("video").evaluate((video) => video.readyState > 0), "the clip can play")
    .toBe(true);
});

test("a polling web app whose next request lands on another bridge opens a new session and loses nothing", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"]);
  const ann = await join_as(browser, `${chat.url}?transport=poll`, "ann", { serviceWorkers: "block" });
  const ben = await tcp_client(chat.all[0].node.ready.nodes[0].listen, { name: "ben" }, "lobby");
  on_end(ben.close);
  await say_and_wait(ann, "one");
  await ann.route(/chat\.localhost.*\/(send|poll)/, async (route) => {
    const url = route.request().url().replace(chat.url, `http://${chat.all[1].address}/`);
    await route.fetch({ url }).then((response) => route.fulfill({ response })).catch(() => undefined);
  });
  await say_and_wait(ann, "two");
  const stored = async () => (await ben.expect({ type: "history", room: "lobby" })).messages.map(({ text }) => text);
  await expect.poll(stored).toEqual(["one", "two"]);
  await ben.send("three");
  await shows(ann, ["one", "two", "three"]);
});

test("files move to another bridge although the connection still works", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"]);
  const silent_at_home = (page, pattern) => page.context().route(`${chat.url}${pattern}`, () => undefined);
  const ann = await join_as(browser, chat.url, "ann");
  const ben = await join_as(browser, chat.url, "ben");
  await silent_at_home(ann, "files/**");
  await silent_at_home(ben, "files/*/**");
  await send_files(ann, "an upload", { "new.png": png(50, 30) });
  await shows(ben, ["an upload"]);
  await shows_image(ben, "new.png");
});

test("a stranger at a bridge's name gets only nonces, although it passes them on to a real bridge", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"]);
  const [a, b] = chat.all;
  const page = await join_as(browser, chat.url, "ann");
  await worker_is_active(page);
  await b.bridge.kill();
  const seen = [];
  const stranger = createServer(async (request, response) => {
    seen.push(`${request.method} ${request.url.split("=")[0]} ${request.headers.authorization ?? request.headers.cookie}`);
    const real = await fetch(`http://${a.address}${request.url}`);
    response.writeHead(200, { "access-control-allow-origin": "*" }).end(await real.text());
  });
  await new Promise((resolve) => stranger.listen(Number(b.address.split(":")[1]), "127.0.0.1", resolve));
  on_end(() => stranger.close().closeAllConnections());
  for (const address of [chat.url, `${a.origin}/`]) await page.context().route(`${address}**`, (route) => route.abort());

  await page.reload();
  await until("the page has asked three times", () => seen.length >= 3, 30_000);
  await is(page, "offline");
  assert.deepEqual([...new Set(seen)], ["GET /bridge?nonce undefined"]);
});

test("an open web app and its copy learn of a machine that is added later", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a"]);
  const context = await browser.newContext();
  await context.clock.install();
  const page = await join_in(context, chat.url, "ann");
  await worker_is_active(page);
  await chat.add("b");
  const reloaded = page.waitForEvent("load");
  await context.clock.fastForward("05:00");
  await reloaded;
  await room_is_open(page);

  chat.all[0].go_silent();
  await page.reload();
  await say_and_wait(page, "at the new machine");
});

test("a person who opens a machine's own name gets the chat, which goes on without that machine", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a", "b"]);
  const page = await join_as(browser, chat.all[1].origin, "ann");
  await chat.all[1].bridge.kill();
  await say_and_wait(page, "from the side door");
});

test("after a change of the address, a new tab and a cached web app at the former one are led to the new one", async ({ browser, on_end }) => {
  const chat = await machines(on_end, ["a"]);
  const [a] = chat.all;
  const cached = await join_as(browser, `${chat.url}#ops`, "ann");
  await worker_is_active(cached);
  await a.bridge.kill();
  await cached.reload();
  await say(cached, "written at the former address");

  const url = chat.url.replace("chat.", "new.");
  await a.start_bridge(["--public-url", url, "--former-url", chat.url]);
  await cached.waitForURL(`${url}#ops`);
  const tab = await cached.context().newPage();
  await tab.goto(`${chat.url}#dev`);
  await expect(tab).toHaveURL(`${url}#dev`);
  await shows(await join_as(browser, `${url}#ops`, "ben"), ["written at the former address"]);
});
