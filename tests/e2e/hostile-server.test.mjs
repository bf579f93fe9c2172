// Tests the web app against a malicious server. The web app must run no foreign script, load nothing from elsewhere,
// and keep working.

import assert from "node:assert/strict";

import { hostile, hostile_lines, hostile_texts } from "./support/hostile-server.mjs";
import { start, workspace } from "./support/programs.mjs";
import { expect, test } from "./support/test.mjs";

const WIDTH = 360;

let space, web, server;

test.beforeAll(async () => {
  space = workspace();
  // In this test the web bridge only serves the web app's files, so it needs no node. The hostile server sends all frames.
  web = await start("chat-web", ["--listen", "127.0.0.1:0", "--node", "127.0.0.1:9", "--secret-file", space.secret], space);
  server = await hostile(web.ready.web);
});

test.afterAll(async () => {
  server?.close();
  await web?.kill();
  space?.close();
});

/**
 * Opens the web app in a phone-sized viewport, and records everything that the web app must not do, such as a request to
 * another server.
 */
async function victim(browser) {
  const context = await browser.newContext({ viewport: { width: WIDTH, height: 740 }, hasTouch: true });
  const page = await context.newPage();
  const seen = [];
  page.on("dialog", (dialog) => {
    seen.push(`dialog ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("request", (request) => request.url().startsWith(server.url) || seen.push(`request ${request.url()}`));
  page.on("websocket", (socket) => socket.url().startsWith(server.url.replace("http", "ws")) || seen.push(`socket ${socket.url()}`));
  page.on("popup", () => seen.push("popup"));
  page.on("pageerror", (error) => seen.push(`error ${error.stack}`));
  page.on("console", (message) => message.type() === "error" && seen.push(`console ${message.text()}`));
  page.on("framenavigated", (frame) => frame.url().startsWith(server.url) || seen.push(`navigated ${frame.url()}`));
  await page.addInitScript(() => {
    globalThis.canary = () => (globalThis.ran = true);
  });
  await page.goto(server.url);
  await page.getByRole("textbox", { name: "Your name" }).fill("victim");
  server.answered.clear();
  await page.getByRole("button", { name: "Join" }).click();
  await page.getByRole("log", { name: "Messages" }).waitFor();
  // Messages that come before the counts are unread, so the room would open at the first of them and not follow the rest.
  await expect.poll(() => server.answered.has("browse_rooms")).toBe(true);
  return { page, seen };
}

let seq = 0;
const message = (over) => {
  const nonce = `h${++seq}`;
  return { type: "new_message", room: "lobby", id: `mallory.${nonce}`, from: "mallory", uid: "mallory", ts: Date.now() * 1000 + seq, origin: "n1-a", seq, nonce, text: "x", ...over };
};

/**
 * Sends a valid message and waits until the web app shows it. This proves that the web app has handled all earlier frames.
 */
async function settle(page) {
  const text = `good ${seq}`;
  server.say(message({ text }));
  await page.locator("article").getByText(text, { exact: true }).waitFor();
}

/**
 * Returns the problems found in the web app's DOM: signs that an injected script has run, injected elements, a broken
 * layout and invisible characters.
 */
async function broken(page) {
  return await page.evaluate((width) => {
    const found = [];
    if (globalThis.ran) found.push("a script has run");
    if ({}.polluted !== undefined) found.push("the prototype of all objects was changed");
    if (document.documentElement.scrollWidth > width) found.push(`the page is ${document.documentElement.scrollWidth} wide`);
    const log = document.querySelector("[role=log]");
    if (log && log.scrollWidth > log.clientWidth) found.push(`the log is ${log.scrollWidth} wide`);
    const foreign = "script:not([type=module]), iframe, img, object, embed, base, meta[http-equiv], video, form[action], style, link:not([rel~=icon], [rel=stylesheet], [rel=manifest], [rel=apple-touch-icon], [rel=modulepreload])";
    for (const element of document.querySelectorAll(foreign)) found.push(element.outerHTML.slice(0, 200));
    for (const link of document.querySelectorAll("a[href]"))
      if (!/^https?:$/.test(link.protocol)) found.push(`a link to ${link.href.slice(0, 100)}`);
    // These characters are invisible or change the order of the text beside them.
    const hidden = /[\u0000-\u0008\u000e-\u001f\u007f-\u009f\u00ad\u034f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff]/u;
    const look = (where, text) => {
      const at = text?.search(hidden) ?? -1;
      if (at >= 0) found.push(`${where} has U+${text.charCodeAt(at).toString(16)}: ${text.slice(Math.max(0, at - 20), at + 20)}`);
    };
    look("the title", document.title);
    for (const element of document.body.querySelectorAll("*"))
      for (const { name, value } of element.attributes) if (!/^(d|class|id)$/.test(name) && !name.startsWith("data-")) look(`${element.localName} ${name}`, value);
    look("the page", document.body.textContent);
    return found;
  }, WIDTH);
}

test("hostile names, rooms, topics and texts run no scripts and load nothing", async ({ browser }) => {
  const { page, seen } = await victim(browser);
  const texts = hostile_texts();
  assert.ok(texts.length >= 300);
  const room_info = (room) => ({ room, topic: room, total: 5, private: false, joined: false, last: 1, unread: 1 });
  for (let from = 0; from < texts.length; from += 30) {
    const some = texts.slice(from, from + 30);
    const users = some.map((name, i) => ({ name, uid: `u${from + i}` }));
    server.rooms.splice(0, Infinity, ...some.map(room_info));
    server.say(
      ...some.map((text) => message({ text })),
      ...some.slice(0, 15).map((name, i) => message({ from: name, uid: `u${from + i}`, text: "from whom?" })),
      ...some.slice(0, 5).map((name) => message({ room: `@${name}`, from: name, text: name })),
      ...some.slice(0, 5).map((name) => message({ text: "liked", reactions: { [name]: [name], "👍": some } })),
      ...users.slice(0, 10).map((user) => ({ type: "user_join", room: "lobby", user, total: 9 })),
      ...users.slice(0, 3).map(({ name: user, uid }) => ({ type: "user_leave", room: "lobby", user, uid, reason: user, total: 9 })),
      ...users.slice(0, 3).map(({ name: user, uid }) => ({ type: "typing", room: "lobby", user, uid, on: true })),
      { type: "user_list_update", room: "lobby", total: 1e308, users },
      { type: "renamed", uid: "mallory", from: some[0], to: some[1] },
      { type: "topic", room: "lobby", topic: some[2], user: some[3], ts: 1, origin: "n1-a", seq },
      { type: "rooms_changed" },
      { type: "team", name: some[5], rooms: some, exposed: true },
      { type: "error", code: "internal", message: some[4] },
    );
    await settle(page);
    assert.deepEqual(await broken(page), [], `after ${JSON.stringify(some.map((text) => text.slice(0, 60)))}`);
    if (from % 60 === 0) {
      for (const drawer of ["rooms", "people"]) {
        await page.getByRole("button", { name: new RegExp(`^Show ${drawer}`) }).click();
        assert.deepEqual(await broken(page), [], `in the drawer of ${drawer}`);
        await page.keyboard.press("Escape");
      }
    }
  }
  // The web app can open a direct conversation with a user whose name is one of the hostile texts.
  await page.getByRole("button", { name: "Show rooms" }).click();
  await page.getByRole("navigation", { name: "Rooms" }).getByRole("link").first().click();
  await page.getByRole("heading").first().waitFor();
  assert.deepEqual(await broken(page), []);
  assert.deepEqual(seen, []);
});

test("the web app ignores invalid frames and keeps working", async ({ browser }) => {
  const { page, seen } = await victim(browser);
  const lines = hostile_lines();
  for (let from = 0; from < lines.length; from += 20) {
    server.say(...lines.slice(from, from + 20));
    await settle(page).catch((cause) => {
      throw new Error(`lost after ${JSON.stringify(lines.slice(from, from + 20).map((line) => JSON.stringify(line).slice(0, 120)))}: ${seen.join("; ")}`, { cause });
    });
    assert.deepEqual(await broken(page), []);
  }
  assert.deepEqual(seen, []);
  await page.getByRole("textbox", { name: "Message" }).fill("still here");
  await page.getByRole("button", { name: "Send" }).click();
  await expect(page.locator("article", { hasText: "still here" })).toBeVisible();
});

test("every response of the bridge has the security headers", async () => {
  const paths = ["/", "/manifest.webmanifest", "/favicon.svg", "/icons/icon-192.png", "/health", "/metrics", "/nothing", "/ws", "/poll"];
  const types = { "/": "text/html; charset=utf-8", "/manifest.webmanifest": "application/manifest+json", "/favicon.svg": "image/svg+xml", "/icons/icon-192.png": "image/png" };
  for (const path of paths) {
    // Browsers send `Sec-Fetch-Dest` only over https or to localhost. The web bridge sets `Cross-Origin-Opener-Policy`
    // only in answers to requests with this header, because browsers otherwise ignore the policy and print a warning.
    const answer = await fetch(`http://${web.ready.web}${path}`, { headers: { "sec-fetch-dest": "document" } });
    const header = (name) => answer.headers.get(name) ?? "";
    const policy = Object.fromEntries(header("content-security-policy").split(";").map((part) => part.trim().split(/ (.*)/)));
    assert.equal(policy["default-src"], "'none'", path);
    assert.equal(policy["script-src"], "'self'", path);
    assert.equal(policy["manifest-src"], "'self'", path);
    assert.equal(policy["frame-ancestors"], "'none'", path);
    assert.ok(!header("content-security-policy").includes("unsafe"), path);
    assert.equal(header("x-content-type-options"), "nosniff", path);
    assert.equal(header("referrer-policy"), "no-referrer", path);
    assert.equal(header("cross-origin-opener-policy"), "same-origin", path);
    assert.match(header("permissions-policy"), /camera=\(\)/, path);
    if (types[path]) assert.equal(header("content-type"), types[path], path);
  }
});
