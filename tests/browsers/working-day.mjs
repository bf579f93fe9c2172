// Noor's first day in the web app. Ben is connected to the node, and confirms what arrives there.
// The stories in tests/e2e cover the details in Chromium. This tour looks for what depends on the browser's engine.
// @ts-check

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { png } from "../e2e/support/sample-files.mjs";
import { eventually } from "./support/tab.mjs";
import { ARCHIVE_LENGTH, PASSWORD } from "./support/team.mjs";

/** @import { Scene, Steps } from "./support/tour.mjs" */

const COMPOSER = "[data-composer]";
const LOG = "main [role=log]";
const MESSAGE = `${LOG} article`;
const ROOM_LINK = "nav[aria-label=Rooms] a";
const ONLINE = "[aria-label=Connection][data-state=online]";

const NOOR = "noor.haddad";
const REPORT = "The replica is behind";
const WRITTEN_OFFLINE = "Is anybody there?";

/** The web app loads two pages of history to show this many messages. */
const ENTRIES_TO_SCROLL = 240;
/** A step of scrolling is less than the list's height, so that some message stays in view. */
const SCROLL_STEP_PX = 500;
/** Browsers round scroll positions, and the heights of rows have fractions. */
const ROUNDING_PX = 2;

/** @type {Steps} */
export const WORKING_DAY = {
  async "accept an invitation"({ driver, tab, team }) {
    await driver.resize({ width: 1200, height: 800 });
    await tab.open(team.invitation);
    await tab.click("#username");
    await driver.type("Noor Haddad");
    await tab.click("[name=new-password]");
    await tab.submit("[name=new-password]", PASSWORD);
    await tab.shows("h1", "ops");
    await tab.shows(ONLINE);
    await tab.shows(`${LOG}[aria-busy=false]`);
  },

  async "receive a message"({ tab, team }) {
    await team.ben.send(REPORT);
    await tab.shows(MESSAGE, REPORT);
  },

  async "send a message"({ tab, team }) {
    await tab.click(COMPOSER);
    await tab.submit(COMPOSER, "Good morning");
    const message = await stored(team, "Good morning");
    assert.equal(message.from, NOOR);
    await tab.shows(`${MESSAGE}[data-status=sent]`, "Good morning");
  },

  async "edit it"({ driver, tab, team }) {
    await driver.press("ArrowUp");
    await tab.has_value(COMPOSER, "Good morning");
    await tab.submit(COMPOSER, ", all");
    const message = await stored(team, "Good morning, all");
    assert.ok(message.edited);
  },

  async "complete a mention"({ driver, tab, team }) {
    await driver.type("@Ben Ok");
    await tab.shows("#completion [aria-selected=true]", "Ben Okafor");
    await driver.press("Enter");
    await tab.has_value(COMPOSER, "@ben ");
    await tab.submit(COMPOSER, "I will look");
    await stored(team, "@ben I will look");
  },

  async "react with an emoji from the picker"(scene) {
    await click_action(scene, REPORT, "More reactions");
    await scene.tab.submit("[aria-label='Search emoji']", "rocket");
    await eventually("the node has the reaction", async () => {
      const { reactions } = await stored(scene.team, REPORT);
      assert.deepEqual(reactions, { "🚀": [NOOR] });
    });
    await scene.tab.shows(`${MESSAGE} button[aria-pressed=true]`, "🚀");
  },

  async "reply in a thread"(scene) {
    const { tab, team } = scene;
    await click_action(scene, REPORT, "Reply in thread");
    await tab.submit("[data-thread-composer]", "Since when?");
    const report = await stored(team, REPORT);
    const reply = await stored(team, "Since when?");
    assert.equal(reply.reply_to, report.id);
    await team.ben.expect({ type: "send", room: "ops", text: "Since noon", reply_to: report.id });
    await tab.shows("aside[aria-label=Thread] article", "Since noon");
    await tab.click("aside[aria-label=Thread] button[aria-label^=Close]");
    await tab.lacks("aside[aria-label=Thread]");
  },

  async "upload a picture, and see it"({ driver, tab, team, folder }) {
    const path = join(folder, "lag.png");
    writeFileSync(path, png(240, 80));
    await driver.choose_file("main input[type=file]", path);
    await tab.shows("[aria-label='Attached files'] li", "lag.png");
    await tab.click(COMPOSER);
    await tab.submit(COMPOSER, "The lag today");
    const { id } = await stored(team, "The lag today");
    await eventually("the picture has loaded from the bridge", async () => {
      const picture = `${MESSAGE}[data-message-id="${id}"] img[src*="files/"]`;
      const width = await driver.evaluate(
        (selector) => document.querySelector(selector)?.naturalWidth,
        picture,
      );
      assert.equal(width, 240);
    });
  },

  async search({ driver, tab }) {
    await driver.press("Control", "Shift", "f");
    await tab.submit("[role=search] input", "replica");
    await tab.shows("[aria-label=Results]", REPORT);
    await driver.press("Escape");
    await tab.lacks("[role=search]");
  },

  async "notice a direct message, and answer it"({ tab, team }) {
    await team.ben.send("Lunch at one?", `@${NOOR}`);
    await tab.click(`${ROOM_LINK}[data-notified]`, "Ben Okafor");
    await tab.shows(MESSAGE, "Lunch at one?");
    await tab.submit(COMPOSER, "Gladly");
    await stored(team, "Gladly", `@${NOOR}`);
  },

  async "acknowledge a page from another room, while a dialog is open"({ driver, tab, team }) {
    await driver.press("Control", "k");
    await tab.shows("dialog[open]");
    const { id } = await team.ben.send(`@${NOOR} the primary is down`);
    await team.ben.expect({ type: "urgent", id });
    await tab.shows("[role=alert]", "the primary is down");
    await tab.click("[role=alert] button", "Acknowledge");
    await eventually("the node has the acknowledgement", async () => {
      const { messages } = await team.ben.expect({ type: "urgent_messages" });
      assert.equal(messages[0].acknowledged_by?.name, NOOR);
    });
    await driver.press("Escape");
    await tab.lacks("dialog[open]");
  },

  async "scroll back through a long room without jumps"({ driver, tab }) {
    await tab.click(ROOM_LINK, "archive");
    await tab.middle_of(MESSAGE, `Entry ${ARCHIVE_LENGTH}.`);
    for (let oldest = ARCHIVE_LENGTH; oldest > ARCHIVE_LENGTH - ENTRIES_TO_SCROLL;) {
      await eventually("older messages load", async () => {
        const above_px = await driver.evaluate((selector) => document.querySelector(selector).scrollTop, LOG);
        assert.ok(above_px >= SCROLL_STEP_PX);
      });
      const { entry, moved_px } = await driver.evaluate(scroll_up, LOG, SCROLL_STEP_PX);
      const is_smooth = Math.abs(moved_px - SCROLL_STEP_PX) <= ROUNDING_PX;
      assert.ok(is_smooth, `entry ${entry} moved by ${moved_px} px instead of ${SCROLL_STEP_PX}`);
      assert.ok(entry < oldest, `the list went back from entry ${oldest} to ${entry}`);
      oldest = entry;
    }
  },

  async "keep an offline copy"({ driver, tab }) {
    await tab.click(ROOM_LINK, "ops");
    await tab.shows(MESSAGE, REPORT);
    await eventually("the service worker is active", async () => {
      const state = await driver.evaluate(
        async () => (await navigator.serviceWorker.getRegistration())?.active?.state,
      );
      assert.equal(state, "activated");
    });
    await eventually("IndexedDB has the messages", async () => {
      const records = await driver.evaluate(read_offline_copy);
      assert.ok(records.some((record) => record.includes(REPORT)));
    });
  },

  async "write while the bridge is down"({ tab, team }) {
    await team.stop_bridge();
    await tab.lacks(ONLINE);
    await tab.click(COMPOSER);
    await tab.submit(COMPOSER, WRITTEN_OFFLINE);
    await tab.shows(`${MESSAGE}[data-status=pending]`, WRITTEN_OFFLINE);
  },

  async "reload offline"({ tab }) {
    await tab.reload();
    await tab.shows(MESSAGE, REPORT);
    await tab.shows(`${MESSAGE}[data-status=pending]`, WRITTEN_OFFLINE);
  },

  async "reconnect, catch up, and send the message once"({ tab, team }) {
    await team.ben.send("The bridge is coming back");
    await team.restart_bridge();
    await tab.shows(MESSAGE, "The bridge is coming back");
    await tab.shows(`${MESSAGE}[data-status=sent]`, WRITTEN_OFFLINE);
    // The outbox keeps its order, so a second copy would arrive before this message.
    await tab.click(COMPOSER);
    await tab.submit(COMPOSER, "Back again");
    await stored(team, "Back again");
    const history = await team.history("ops");
    assert.equal(history.filter(({ text }) => text === WRITTEN_OFFLINE).length, 1);
  },

  async "fit into a narrow window"({ driver, tab, team }) {
    await team.ben.send(`The dump is in /var/backups/${"0123456789abcdef".repeat(8)}`);
    await tab.shows(MESSAGE, "The dump is in");
    // WebKit's window cannot be much narrower.
    await driver.resize({ width: 450, height: 800 });
    await tab.middle_of("button[aria-label='Show rooms']");
    await tab.middle_of("main button[type=submit]");
    await eventually("nothing sticks out", async () => {
      assert.deepEqual(await driver.evaluate(too_wide, ["html", "main", LOG]), []);
    });
  },
};

/**
 * Only WebKit's driver sends its keys through GTK's input method, in which Ctrl+Shift+U composes a character from its
 * code point.
 * @type {Steps}
 */
export const INPUT_METHOD = {
  async "end a composition with Enter, which sends nothing"({ driver, tab, team }) {
    await tab.click(COMPOSER);
    await driver.type("Tea is ");
    await driver.press("Control", "Shift", "u");
    await tab.submit(COMPOSER, "8336");
    await tab.has_value(COMPOSER, "Tea is 茶");
    await driver.press("Enter");
    await stored(team, "Tea is 茶");
  },
};

/**
 * Waits until the node has a message whose first line is `text`, and returns it.
 * @param {Scene["team"]} team
 */
function stored(team, text, room = "ops") {
  return eventually(`the node has "${text}"`, async () => {
    const messages = await team.history(room);
    const message = messages.find((found) => found.text.split("\n")[0] === text);
    assert.ok(message, `it has ${JSON.stringify(messages.map((found) => found.text))}`);
    return message;
  });
}

/**
 * Points at a message, and clicks a button in its toolbar.
 * @param {Scene} scene
 */
async function click_action({ tab, team }, text, label) {
  const { id } = await stored(team, text);
  const row = `${MESSAGE}[data-message-id="${id}"]`;
  await tab.point_at(row);
  await tab.click(`${row} [role=toolbar] [aria-label="${label}"]`);
}

/**
 * Runs in the tab. Scrolls the list, and returns how far the first entry in view has moved on the screen. It compares
 * bottom edges, because a message loses its author's name when an older one loads above it.
 */
async function scroll_up(selector, distance_px) {
  const list = document.querySelector(selector);
  const bottom_of = (element) => element.getBoundingClientRect().bottom;
  const { top } = list.getBoundingClientRect();
  const row = Array.from(list.querySelectorAll("article")).find((article) => bottom_of(article) > top);
  const before = bottom_of(row);
  // The browser reports scrolling only with the next frame, and an update of the list before that would undo it. So a
  // script scrolls instead of the mouse wheel, and reports it at once.
  list.scrollTop -= distance_px;
  list.dispatchEvent(new Event("scroll"));
  // The list renders and measures new rows, and corrects its position, during the next frames.
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
  return { entry: Number(/Entry (\d+)/.exec(row.textContent)?.[1]), moved_px: bottom_of(row) - before };
}

/** Runs in the tab. Returns the records of the offline copy, without creating its database. */
async function read_offline_copy() {
  const result = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const databases = await indexedDB.databases();
  const name = databases.find((database) => database.name?.endsWith("offline"))?.name;
  if (!name) return [];
  const database = await result(indexedDB.open(name));
  try {
    return await result(database.transaction("records").objectStore("records").getAll());
  } finally {
    database.close();
  }
}

/** Runs in the tab. Returns the selectors of the elements whose content is wider than they are. */
function too_wide(selectors) {
  return selectors.filter((selector) => {
    const { scrollWidth, clientWidth } = document.querySelector(selector);
    return scrollWidth > clientWidth;
  });
}
