// Playwright's `test` with the fixtures of the stories, and its `expect`, which also works outside the runner.

import { createRequire } from "node:module";

import { FULL_CHROMIUM, launch } from "./browser.mjs";
import { root } from "./programs.mjs";

/** @type {typeof import("../../../web/node_modules/@playwright/test")} */
const playwright = createRequire(`${root}/web/package.json`)("@playwright/test");

export const expect = playwright.expect.configure({ timeout: 15_000 });

/** The details of a story, or the configuration of a file, beside which no other story may run. */
export const ALONE = { lock: "-exclusive-" };

/** The details of a story that the project `quick` runs. It must need neither root nor a server such as nginx. */
export const QUICK = { tag: "@quick" };

// oxlint-disable no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
export const test = playwright.test.extend({
  /** All browsers that this worker has started. */
  browsers: [
    async ({}, use) => {
      const browsers = [];
      await use(browsers);
      await Promise.all(browsers.map((browser) => browser.close()));
    },
    { scope: "worker" },
  ],

  browser: [async ({ browsers }, use) => use(await launch_into(browsers)), { scope: "worker" }],

  /** Unlike the headless shell, it has notifications and fetches icons. */
  full_browser: [async ({ browsers }, use) => use(await launch_into(browsers, FULL_CHROMIUM)), { scope: "worker" }],

  /** Starts a browser for this story alone, with further flags. */
  launch_browser: ({ browsers, on_end }, use) =>
    use(async (...flags) => {
      const browser = await launch_into(browsers, undefined, flags);
      on_end(() => browser.close());
      return browser;
    }),

  /** `on_end(close)` calls `close` after the story, in the order of registration. The story's pages close first. */
  on_end: [
    async ({ browsers }, use, info) => {
      const contexts = () => browsers.flatMap((browser) => browser.contexts());
      const shared = contexts();
      const closers = [];
      await use((close) => void closers.push(close));
      if (info.errors.length > 0) await attach_screenshots(info, contexts());
      const own = contexts().filter((context) => !shared.includes(context));
      await Promise.all(own.map((context) => context.close()));
      for (const close of closers) await close();
    },
    { auto: true },
  ],
});

/** Playwright's own option would also take a screenshot of each page that a passing story closes. */
async function attach_screenshots(info, contexts) {
  const pages = contexts.flatMap((context) => context.pages());
  const attach = async (page, at) => {
    const body = await page.screenshot({ timeout: 5000 });
    await info.attach(`page ${at + 1}`, { body, contentType: "image/png" });
  };
  // A page that hangs gives none.
  await Promise.allSettled(pages.map(attach));
}

async function launch_into(browsers, executable, flags) {
  const browser = await launch(executable, flags);
  browsers.push(browser);
  return browser;
}
