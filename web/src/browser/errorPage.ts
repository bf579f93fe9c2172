/** Finds out whether a proxy answers with a page of its own, because a failed WebSocket tells a script nothing. */
import { createEffect, createRoot, on } from "solid-js";
import { onErrorPage } from "../machine/session/otherServer";
import { CONNECT_TIMEOUT_MS } from "../protocol/limits";
import type { Chat } from "./runtime";

/** With this query, the service worker shows the server's own answer instead of its copy of the web app. */
export const SERVER_PAGE = "?server";

/** The web app asks at most this often, so that an outage does not double its requests. */
const ASK_EVERY_MS = 10_000;

/** `public/notify.js` has the same test. Many other pages have an element `app`, too. */
export function isChatPage(html: string): boolean {
  return html.includes('<div id="app">') && html.includes("<noscript>This page needs JavaScript");
}

export function watchErrorPages({ state: { connection }, run }: Chat): void {
  if (location.search === SERVER_PAGE)
    history.replaceState(history.state, "", location.pathname + location.hash);
  let askedAt = 0;
  const ask = (tries: number) => {
    if (tries === 0 || connection.hasReceived || Math.abs(Date.now() - askedAt) < ASK_EVERY_MS) return;
    askedAt = Date.now();
    void errorStatus()
      .catch(() => null)
      .then((status) => run(onErrorPage, status));
  };
  createRoot(() => createEffect(on(() => connection.tries, ask)));
}

async function errorStatus(): Promise<number | null> {
  const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
  const response = await fetch(location.pathname, { cache: "no-cache", redirect: "error", signal });
  return isChatPage(await response.text()) ? null : response.status;
}
