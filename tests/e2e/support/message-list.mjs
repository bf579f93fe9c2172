// Opens the web app on a long room, and scrolls through it.

import { join_in } from "./browser.mjs";
import { scripted } from "./scripted-server.mjs";

/** Maximum number of message rows that the web app may contain in a window that is 800 pixels high. */
export const ROWS_MAX = 220;

/** Returns a text of varying length, from a few words to ten lines. */
export const text = (n) =>
  `number ${n}${" and some more words of it".repeat((n * 7919) % 31 === 0 ? 40 : (n * 31) % 9)}`;

/**
 * Starts a scripted server and opens its page. If `fed` is true, a script in the page generates the room's messages,
 * because transferring them from the server would distort the measured times.
 */
export async function open_list(browser, on_end, script, { fed = false, opens_at } = {}) {
  const server = await scripted(script);
  const context = await browser.newContext({ viewport: { width: 1200, height: 800 } });
  await context.addInitScript(() => localStorage.setItem("chat.fold", "off"));
  if (fed) await context.addInitScript(server.feed);
  const page = await join_in(context, server.url, "mia");
  on_end(server.close);
  const shown = opens_at ?? `m${server.room.count - 1}`;
  if (server.room.count > 0) await page.locator(`article[data-message-id="${shown}"]`).waitFor();
  // Installs the helpers that the tests use inside the page.
  await page.evaluate(() => {
    const view = document.querySelector("[role=log]");
    const frame = () => new Promise(requestAnimationFrame);
    // Resolves when the layout of the next animation frame is final. A newly created `ResizeObserver` runs last, after
    // the web app's observers have corrected the layout.
    const painted = () =>
      new Promise((resolve) => {
        const last = new ResizeObserver(() => resolve(last.disconnect()));
        requestAnimationFrame(() => last.observe(view));
      });
    const articles = () => [...view.querySelectorAll("article")];
    const first_in_view = () => {
      const top = view.getBoundingClientRect().top;
      return articles().find((one) => one.getBoundingClientRect().top >= top);
    };
    const place = (id) => view.querySelector(`article[data-message-id="${id}"]`)?.getBoundingClientRect().top;
    window.list = { view, frame, painted, articles, first_in_view, place };
  });
  return { server, page };
}

/** Returns the numbers of the rendered messages: 17 for the id `m17`. */
export const numbers = (page) =>
  page.evaluate(() => list.articles().map((one) => Number(one.dataset.messageId.slice(1))));

/**
 * Scrolls up to the oldest message, `px` pixels at a time. Returns the largest unwanted shift of a message, the largest
 * number of rendered rows, and the durations of the animation frames.
 */
export const scroll_back = (page, px) =>
  page.evaluate(async (px) => {
    const { view, frame, articles, first_in_view } = list;
    const seen = { moved: 0, rows: 0, frames: [], lowest: Infinity };
    for (let idle = 0; idle < 40;) {
      const before = performance.now();
      const from = view.scrollTop;
      view.scrollTop -= px;
      await frame();
      const watched = first_in_view();
      // Compares the position of a message's bottom edge before and after a frame. The top edge is unsuitable: when
      // older messages arrive, the author's name at the top of this message may disappear.
      const top = watched?.getBoundingClientRect().bottom;
      await frame();
      if (watched?.isConnected)
        seen.moved = Math.max(seen.moved, Math.abs(watched.getBoundingClientRect().bottom - top));
      seen.rows = Math.max(seen.rows, articles().length);
      seen.frames.push((performance.now() - before) / 2);
      const number = Number(articles()[0]?.dataset.messageId.slice(1));
      idle = view.scrollTop === from && number >= seen.lowest ? idle + 1 : 0;
      seen.lowest = Math.min(seen.lowest, number);
      if (view.textContent.includes("There are no older messages") && view.scrollTop === 0) break;
    }
    return seen;
  }, px);
