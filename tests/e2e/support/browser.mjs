// Starts a real browser: the installed Chromium, driven by playwright-core from web/node_modules.

import { createRequire } from "node:module";
import { join } from "node:path";

import { add_lag } from "./lag.mjs";
import { on_path, root } from "./programs.mjs";

const require = createRequire(join(root, "web/package.json"));
const { chromium } = require("playwright-core");

const flags = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/** Chromium as people use it. It builds a whole window with toolbars for each browser context, even when headless. */
export const FULL_CHROMIUM =
  process.env.CHAT_CHROMIUM ?? on_path("chromium", "chromium-browser", "google-chrome") ?? "chromium";

/** The same engine without windows and toolbars. The tests need about half the processor time with it. */
export const HEADLESS_SHELL =
  process.env.CHAT_CHROMIUM ?? on_path("chromium-headless-shell", "chrome-headless-shell") ?? FULL_CHROMIUM;

/** Starts Chromium. `CHAT_E2E_LAG_MS=100` delays the traffic of each page by up to 100 ms. */
export async function launch(executablePath = HEADLESS_SHELL, more = []) {
  const browser = await chromium.launch({ executablePath, args: [...flags, ...more] });
  const lag_ms = Number(process.env.CHAT_E2E_LAG_MS ?? 0);
  return lag_ms > 0 ? add_lag(browser, lag_ms) : browser;
}

/**
 * Returns a time zone in which it is now between noon and one o'clock, and which has no daylight saving time. The node
 * stamps messages with the real time, so a story whose result depends on the date needs a zone that is far from midnight.
 */
export function midday_zone() {
  // The names of these zones count the hours behind UTC.
  const hours_behind = new Date().getUTCHours() - 12;
  return `Etc/GMT${hours_behind < 0 ? "" : "+"}${hours_behind}`;
}

/** Opens the web app and logs in as `name`. */
export async function join_as(browser, url, name, options = {}) {
  return join_in(await browser.newContext({ viewport: { width: 1200, height: 800 }, ...options }), url, name);
}

/** Opens the web app in an existing browser context and logs in as `name`. */
export async function join_in(context, url, name) {
  const page = await context.newPage();
  await submit_name(page, url, name);
  await open_or_create_room(page);
  return page;
}

/** Opens the address and submits the sign-in form, without waiting for a connection. */
export async function submit_name(page, url, name) {
  await page.goto(url);
  await page.getByRole("textbox", { name: "Your name" }).fill(name);
  await page.getByRole("button", { name: "Join" }).click();
}

/** Waits for the room that the address names, and creates it if the web app asks. */
export async function open_or_create_room(page, state) {
  const create = page.getByRole("button", { name: "Create the public room" });
  await create.or(page.locator("[role=log]")).first().waitFor();
  if (await create.isVisible()) await create.click();
  await room_is_open(page, state);
}

/**
 * Waits until the web app has its lasting connection and the messages of its room. On a busy machine it may poll at first, and
 * would reconnect in the middle of the story. It tries a WebSocket at least every 30 seconds.
 */
export async function room_is_open(page, state = page.url().includes("transport=poll") ? "polling" : "online") {
  const is_up = page.locator(`[data-state=${state}]`);
  await page.getByRole("status", { name: "Connection" }).and(is_up).waitFor({ timeout: 45_000 });
  await page.locator("[role=log][aria-busy=false]").waitFor();
}

/** Runs in the page. On a busy machine, HTTP may answer long before the first WebSocket, and the web app would poll. */
export function prevent_polling() {
  const { fetch } = globalThis;
  globalThis.fetch = (url, options) => (String(url).endsWith("/bridge") ? new Promise(() => {}) : fetch(url, options));
}

/** Waits until the service worker has saved the web app, and returns the worker's scope. */
export const worker_is_active = (page) =>
  page.evaluate(async () => {
    const late = new Promise((_, reject) => setTimeout(reject, 60_000, new Error("no service worker is active")));
    return (await Promise.race([navigator.serviceWorker.ready, late])).scope;
  });

/** Types a message and sends it. */
export async function say(page, text) {
  await page.getByRole("textbox", { name: "Message" }).fill(text);
  await page.getByRole("button", { name: "Send" }).click();
}

/** Sends a message and waits until the node has stored it, so that whatever is said next comes after it. */
export async function say_and_wait(page, text) {
  await say(page, text);
  await page.locator('article[data-status="sent"]', { hasText: text }).last().waitFor();
}

/** Makes the viewport tall enough for all message rows, because the web app renders only the rows near the viewport. */
export const show_all = (page, height = 4000) => page.setViewportSize({ width: 1200, height });

export const message_rows = (page) => page.locator("[role=log] article[data-message-id]");

/** Returns the messages on the page in order, each with its id, state and text. */
export const messages = (page) =>
  message_rows(page).evaluateAll((articles) =>
    articles.map((article) => ({
      id: article.dataset.messageId,
      status: article.dataset.status,
      text: article.innerText,
    })),
  );
