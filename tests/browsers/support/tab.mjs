// Finds elements in a browser's tab, and waits for them before it acts.
// @ts-check

import assert from "node:assert/strict";

import { until } from "../../e2e/support/programs.mjs";
import { DEADLINE_MS } from "./driver.mjs";

/** @import { Driver, Point } from "./driver.mjs" */

/**
 * Repeats `check` until it passes its assertions, and returns its result.
 * @template T
 * @param {string} what
 * @param {() => Promise<T> | T} check
 * @returns {Promise<T>}
 */
export async function eventually(what, check) {
  const { result } = await until(what, async () => ({ result: await check() }), DEADLINE_MS);
  return result;
}

/** A method that takes a `selector` and a `text` means the first element that matches the one and contains the other. */
export class Tab {
  /** @type {string[]} */
  #errors_before_reload = [];

  /** @param {Driver} driver */
  constructor(driver) {
    this.driver = driver;
  }

  async open(url) {
    await this.driver.open(url);
    await this.driver.evaluate(record_errors);
  }

  /** Reloads from within the tab, because Firefox's driver would bypass the service worker. */
  async reload() {
    this.#errors_before_reload = await this.script_errors();
    await this.driver.evaluate(() => void setTimeout(() => location.reload()));
    await eventually("the tab reloads", async () => {
      assert.ok(
        await this.driver.evaluate(() => !("script_errors" in window) && document.readyState === "complete"),
      );
    });
    await this.driver.evaluate(record_errors);
  }

  /**
   * Returns the uncaught errors and rejections. Classic WebDriver cannot run a script before the web app's own, so the
   * record begins when a document has loaded.
   * @returns {Promise<string[]>}
   */
  async script_errors() {
    return [...this.#errors_before_reload, ...(await this.driver.evaluate(() => window["script_errors"]))];
  }

  /** Returns the texts of all matching elements. */
  texts(selector) {
    return this.driver.evaluate(
      (selector) => Array.from(document.querySelectorAll(selector), (element) => element.textContent),
      selector,
    );
  }

  shows(selector, text = "") {
    return eventually(`the tab shows ${selector} ${text}`, async () => {
      const texts = await this.texts(selector);
      assert.ok(
        texts.some((found) => found.includes(text)),
        `found ${JSON.stringify(texts.slice(-5))}`,
      );
    });
  }

  lacks(selector) {
    return eventually(`the tab has no ${selector}`, async () =>
      assert.deepEqual(await this.texts(selector), []),
    );
  }

  has_value(selector, expected) {
    return eventually(`the value of ${selector}`, async () => {
      const value = await this.driver.evaluate(
        (selector) => document.querySelector(selector).value,
        selector,
      );
      assert.equal(value, expected);
    });
  }

  has_focus(selector) {
    return eventually(`${selector} has the focus`, async () => {
      assert.ok(
        await this.driver.evaluate((selector) => document.activeElement?.matches(selector), selector),
      );
    });
  }

  async point_at(selector, text = "") {
    await this.driver.move_mouse(await this.middle_of(selector, text));
  }

  async click(selector, text = "") {
    await this.driver.click(await this.middle_of(selector, text));
  }

  /** Types into the field once it has the focus, and presses Enter. */
  async submit(selector, text) {
    await this.has_focus(selector);
    await this.driver.type(text);
    await this.driver.press("Enter");
  }

  /**
   * Waits until the element stands still and nothing covers it.
   * @returns {Promise<Point>}
   */
  middle_of(selector, text = "") {
    return eventually(`the mouse can reach ${selector} ${text}`, () =>
      this.driver.evaluate(reachable_middle, selector, text),
    );
  }
}

/** Runs in the tab. */
function record_errors() {
  const errors = [];
  Object.assign(window, { script_errors: errors });
  addEventListener("error", (event) => errors.push(`${event.message} at ${event.filename}:${event.lineno}`));
  addEventListener("unhandledrejection", (event) => errors.push(`unhandled rejection: ${event.reason}`));
}

/** Runs in the tab. */
async function reachable_middle(selector, text) {
  const element = Array.from(document.querySelectorAll(selector)).find((found) =>
    found.textContent.includes(text),
  );
  if (!element) throw new Error("it is missing");
  const middle = async () => {
    await new Promise(requestAnimationFrame);
    const box = element.getBoundingClientRect();
    return { x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) };
  };
  const before = await middle();
  const { x, y } = await middle();
  if (x !== before.x || y !== before.y) throw new Error("it moves");
  if (!element.contains(document.elementFromPoint(x, y))) throw new Error("it is hidden or covered");
  return { x, y };
}
