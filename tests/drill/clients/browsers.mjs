// Chromium and Firefox with the page. Both find the chat by DNS, and check its certificate.

import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

import { FULL_CHROMIUM } from "../../e2e/support/browser.mjs";
import { on_path } from "../../e2e/support/programs.mjs";
import { png } from "../../e2e/support/sample-files.mjs";
import { ROOT } from "../support/authority.mjs";
import { SHARED_NAME } from "../support/network.mjs";
import { ENVIRONMENT, folder, LOGS, note, run, until } from "../support/processes.mjs";
import { PASSWORD } from "../support/team.mjs";

const puppeteer = createRequire(new URL("../../../web/package.json", import.meta.url))("puppeteer-core");

const LIMIT_S = 15;
const COMPOSER = "textarea[data-composer]";

const BROWSERS = {
  Chromium: {
    certificates: ".pki/nssdb",
    options: { executablePath: FULL_CHROMIUM, args: ["--no-sandbox", "--disable-gpu"] },
  },
  Firefox: {
    certificates: "profile",
    options: { executablePath: on_path("firefox-esr", "firefox"), browser: "firefox" },
  },
};

/** Returns the clients that have the page open in one browser, each with its own storage and connections. */
export function open_pages(name, { with_polling_reload = false } = {}) {
  const polling = { state: "polling", query: "?transport=poll" };
  const ways = [
    ["an open page", { state: "online" }],
    ["a polling page", polling],
    ["a reload", { state: "online", reloads: true }],
  ];
  if (with_polling_reload) ways.push(["a reload of a polling page", { ...polling, reloads: true }]);
  return ways.map(([row, way]) => ({
    row: `${row} in ${name}`,
    limit_s: LIMIT_S,
    start: async (talk, round) => open_page(await round.shared(name, () => launch(name)), talk, way),
  }));
}

export const first_visit_in_chromium = {
  row: "a first visit in Chromium",
  limit_s: LIMIT_S,
  async start(talk) {
    const browser = await launch("Chromium");
    const page = await browser.newPage();
    return {
      async go_on() {
        await page.goto(`https://${SHARED_NAME}/#${talk.room}`, { timeout: 90_000 });
        await sign_in(page);
        await say(page, talk, "After");
        await talk.stream_is_shown(() => shown(page));
      },
      shown: () => shown(page),
      explain: () => explain(page, talk),
      close: browser.close.bind(browser),
    };
  },
};

/**
 * Firefox waits for one silent address, and Chromium for two. The manual then sends a newcomer to a machine's own name.
 */
export const unpromised_first_visit = (name) => ({
  row: `a first visit in ${name}`,
  limit_s: null,
  async start(talk, { survivor }) {
    const browser = await launch(name);
    const page = await browser.newPage();
    return {
      go_on: () => page.goto(`https://${SHARED_NAME}/`, { timeout: 60_000 }),
      async afterwards() {
        const other = await browser.newPage();
        await other.goto(`https://${survivor.own_name}/#${talk.room}`);
        await sign_in(other);
        await say(other, talk, "By the own name");
      },
      close: browser.close.bind(browser),
    };
  },
});

/** The open page of an `Office`. A reload, which the page does by itself to update, counts as no new connection. */
export async function watched_page(talk) {
  const browser = await launch("Chromium");
  const page = await browser.newPage();
  const connection = { id: 0, machine: undefined };
  const network = await page.createCDPSession();
  await network.send("Network.enable");
  network.on("Network.webSocketFrameReceived", ({ response: { payloadData: text } }) => {
    const frame = text.startsWith("{") ? JSON.parse(text) : {};
    if (frame.type === "session") Object.assign(connection, { id: connection.id + 1, machine: frame.node });
    if (frame.type === "session") note(`the page has a session at ${frame.node}`);
    if (frame.type === "fitness") note(`the page's server is ${frame.state}`);
  });
  page.on("domcontentloaded", () => connection.id--);
  await page.goto(`https://${SHARED_NAME}/#${talk.room}`, { timeout: 90_000 });
  await sign_in(page);
  await has(page, "[role=status][data-state=online]");
  await say(page, talk, "Before");
  const state = () => page.$eval("[role=status][data-state]", (status) => status.dataset.state);
  return {
    write: (text) => enter(page, COMPOSER, text),
    shown: () => shown(page),
    whole_screen: () => page.evaluate(() => document.body.innerText),
    state,
    connection: async () =>
      !["connecting", "offline", "polling"].includes(await state()) && { ...connection },
    reload: () => page.reload({ waitUntil: "domcontentloaded" }),
    screenshot: (path) => page.screenshot({ path }),
    close: () => browser.close(),
  };
}

async function open_page(browser, talk, { state, query = "", reloads = false }) {
  // A tab in the background would load no images.
  const page = await (await browser.createBrowserContext()).newPage({ type: "window" });
  const log = (text) =>
    appendFileSync(`${LOGS}/${talk.room}.log`, `${process.uptime().toFixed(1)} ${text}\n`);
  page.on("console", (message) => log(message.text()));
  await page.goto(`https://${SHARED_NAME}/${query}#${talk.room}`, { timeout: 90_000 });
  await sign_in(page);
  await has(page, `[role=status][data-state=${state}]`);
  await until("the service worker is active", () =>
    page.evaluate(
      async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated",
    ),
  );
  await say(page, talk, "Before");
  const file = `${folder(`uploads/${talk.room}`)}/upload.png`;
  writeFileSync(file, png(60, 30));

  const write = async () => {
    await say(page, talk, "After", async () => {
      await (await page.$("main input[type=file]")).uploadFile(file);
      await has(page, '[aria-label="Attached files"] li');
      await page.focus(COMPOSER);
      await page.keyboard.press("Enter");
    });
    log("the message is sent");
    await talk.arrives("upload.png");
    log("the upload has arrived");
    await image_is_loaded(page, "upload.png");
    log("the upload is shown");
  };
  const read = async () => {
    await talk.stream_is_shown(() => shown(page));
    log("pat's messages are shown");
    await image_is_loaded(page, "chart.png");
    log("pat's image is shown");
  };
  return {
    async go_on() {
      log(`the machine is silent, and the page is ${await page.evaluate(() => document.visibilityState)}`);
      const reload = reloads ? page.reload({ waitUntil: "domcontentloaded", timeout: 90_000 }) : null;
      await Promise.all([talk.send_image("chart.png"), reload]);
      await has(page, COMPOSER);
      await Promise.all([write(), read()]);
      assert.equal(new URL(page.url()).hostname, SHARED_NAME);
    },
    shown: () => shown(page),
    explain: () => explain(page, talk),
  };
}

async function launch(name) {
  const home = mkdtempSync(`${folder("browsers")}/`);
  const { certificates, options } = BROWSERS[name];
  mkdirSync(`${home}/${certificates}`, { recursive: true });
  const database = ["-d", `sql:${home}/${certificates}`];
  await run(["certutil", ...database, "-N", "--empty-password"]);
  await run(["certutil", ...database, "-A", "-n", "Pebble", "-t", "C,,", "-i", ROOT]);
  return puppeteer.launch({
    ...options,
    userDataDir: `${home}/profile`,
    env: { ...ENVIRONMENT, HOME: home },
    defaultViewport: { width: 800, height: 900 },
    timeout: 120_000,
  });
}

const has = (page, selector) =>
  until(`the page has ${selector}`, () =>
    page.evaluate((it) => document.querySelector(it) !== null, selector),
  );

async function enter(page, selector, text) {
  await has(page, selector);
  await page.$eval(
    selector,
    (field, text) => {
      field.focus();
      document.execCommand("insertText", false, text);
    },
    text,
  );
  await page.keyboard.press("Enter");
}

async function sign_in(page) {
  await enter(page, "#name", "ann");
  await has(page, "form:has(#notice) button[type=submit]:enabled");
  await enter(page, "input[type=password]", PASSWORD);
  await has(page, "[role=log][aria-busy=false]");
}

/** Sends a message, calls `meanwhile`, and waits until pat has the message and the page says that it is sent. */
async function say(page, talk, word, meanwhile) {
  const text = talk.expect(word);
  await enter(page, COMPOSER, text);
  await meanwhile?.();
  await talk.arrives(text);
  await until(`the page has sent "${text}"`, async () =>
    (await shown(page, "[data-status=sent]")).includes(text),
  );
}

const shown = (page, filter = "") =>
  page.evaluate(
    (selector) => [...document.querySelectorAll(selector)].map((it) => it.textContent).join("\n"),
    `[role=log] article${filter}`,
  );

const image_is_loaded = (page, name) =>
  until(`the page shows ${name}`, () =>
    page.evaluate(
      (selector) => document.querySelector(selector)?.naturalWidth > 0,
      `[role=log] article[data-status=sent] [aria-label="Image ${name}"] img`,
    ),
  );

async function explain(page, { room }) {
  await page.screenshot({ path: `${LOGS}/${room}.png` });
  return page.evaluate(() => document.body.innerText.replace(/\n+/g, " | "));
}
