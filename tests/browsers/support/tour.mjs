// Runs a tour's steps in one browser, and cleans up after them.
// @ts-check

import assert from "node:assert/strict";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { target, workspace } from "../../e2e/support/programs.mjs";
import { DEADLINE_MS } from "./driver.mjs";
import { Tab } from "./tab.mjs";
import { start_team } from "./team.mjs";

/**
 * @import { Driver, Surroundings } from "./driver.mjs"
 *
 * @typedef {object} Scene
 * @property {Driver} driver
 * @property {Tab} tab
 * @property {Awaited<ReturnType<typeof start_team>>} team
 * @property {string} folder A temporary folder.
 *
 * @typedef {Record<string, (scene: Scene) => Promise<void>>} Steps The steps by their names, in order.
 */

/** Requests to the node have no deadline, so these limits end a tour whose node hangs. */
const STEP_TIMEOUT_MS = 3 * DEADLINE_MS;
const TOUR_TIMEOUT_MS = 10 * DEADLINE_MS;

/** @type {Steps} */
const LAST_STEP = {
  async "no step has caused a script error"({ tab }) {
    // A browser reports this loop when it defers a resize to the next frame, which is harmless.
    const errors = (await tab.script_errors()).filter((error) => !error.includes("ResizeObserver loop"));
    assert.deepEqual(errors, []);
  },
};

// A signal alone would skip the handlers of `exit`, which kill the browser and the servers.
for (const signal of /** @type {const} */ (["SIGHUP", "SIGINT", "SIGTERM"])) {
  process.on(signal, () => process.exit(128 + constants.signals[signal]));
}

/**
 * Defines a test with a subtest for each step. A step builds on those before it, so the first failure ends the tour.
 * @param {string} browser The browser's name.
 * @param {(surroundings: Surroundings) => Promise<Driver>} start_browser
 * @param {Steps} steps
 */
export function tour(browser, start_browser, steps) {
  test(`a working day in ${browser}`, { timeout: TOUR_TIMEOUT_MS }, async (context) => {
    const closers = [];
    const on_end = (close) => void closers.unshift(close);
    context.after(() => close_all(closers));

    const output = join(target, "browsers", browser.toLowerCase());
    rmSync(output, { recursive: true, force: true });
    mkdirSync(output, { recursive: true });

    const team = await start_team(on_end);
    const { folder, env, close } = workspace();
    on_end(close);
    const driver = await start_browser({
      folder,
      env: env(without_services(folder)),
      log_file: join(output, "browser.log"),
      on_end,
    });
    const scene = { driver, tab: new Tab(driver), team, folder };

    for (const [name, step] of Object.entries({ ...steps, ...LAST_STEP })) {
      let has_passed = false;
      await context.test(name, { timeout: STEP_TIMEOUT_MS }, async () => {
        await step(scene);
        has_passed = true;
      });
      if (!has_passed) {
        const screenshot = await save_screenshot(driver, join(output, "failure.png"));
        throw new Error(`the step "${name}" failed in ${browser}; ${screenshot}`);
      }
    }
  });
}

/** Returns the variables that keep a browser away from this machine's D-Bus and sound servers. */
function without_services(folder) {
  return {
    DBUS_SESSION_BUS_ADDRESS: "disabled:",
    DBUS_SYSTEM_BUS_ADDRESS: "disabled:",
    PULSE_SERVER: `unix:${folder}/no-sound`,
    GST_PLUGIN_FEATURE_RANK: "jackaudiosink:NONE",
  };
}

/** Returns a remark for the failure's message. */
async function save_screenshot(driver, path) {
  try {
    writeFileSync(path, await driver.screenshot());
    return `see ${path}`;
  } catch (error) {
    return `the browser gave no screenshot (${error})`;
  }
}

/** Calls every function, also after one has failed. */
async function close_all(closers) {
  const errors = [];
  for (const close of closers) {
    try {
      await close();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw new AggregateError(errors, "the tour could not clean up");
}
