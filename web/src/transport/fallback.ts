/**
 * Opens a WebSocket, and polls if the network blocks it. The choice precedes the sign-in, so the web app signs in once.
 *
 * A refused WebSocket fails at once, but one that hangs looks like one on a slow network. An HTTP request tells them
 * apart: the longer it takes, the longer the WebSocket may take. If the last WebSocket hung, polling does not wait
 * for that request.
 */
import { urlAt, type Bridge } from "./bridges";
import type { ConnectionEvents, ServerConnection } from "./connection";
import { PollingConnection } from "./polling";
import { openWebSocket } from "./websocket";

/** A WebSocket that answers within this time causes no HTTP request. */
const HEAD_START_MS = 700;
/** An HTTP request on an open connection takes one round trip. A WebSocket takes two more, for TCP and TLS. */
const EXTRA_ROUND_TRIPS = 2;
/**
 * The longest wait for the WebSocket after the HTTP response. Chromium delays a WebSocket for up to five seconds after
 * many have failed, as in an outage. The wait must be shorter than `CONNECT_TIMEOUT_MS`.
 */
const WAIT_MS_MAX = 5500;

/** What became of the last WebSocket. */
export type LastSocket = "worked" | "hung" | "unknown";

export interface FallbackEvents extends ConnectionEvents {
  /** Reports that the bridge answers over HTTP, while the WebSocket is still silent. */
  reached(): void;
  /** Reports that the WebSocket has been silent for longer than a working one would be. */
  hung(): void;
  /** Reports that the connection polls, before `opened`. */
  fellBack(): void;
}

/** `bridge` must have proved itself just now. */
export function openWithFallback(
  bridge: Bridge,
  events: FallbackEvents,
  lastSocket: LastSocket,
): ServerConnection {
  const choice = new AbortController();
  let mayPoll = Promise.resolve(true);
  let timer = setTimeout(lastSocket === "hung" ? startPolling : () => (mayPoll = tryHttp()), HEAD_START_MS);
  let connection = openWebSocket(bridge, {
    ...events,
    opened() {
      endChoice();
      events.opened();
    },
    closed() {
      if (choice.signal.aborted) return events.closed();
      // Polling at a dead machine would only delay the move to another bridge.
      void mayPoll.then((isReached) => (isReached ? startPolling() : fail()));
    },
  });

  async function tryHttp(): Promise<boolean> {
    const waitMs = await measureWaitMs(bridge, choice.signal);
    if (waitMs === null || choice.signal.aborted) return false;
    timer = setTimeout(giveUpSocket, lastSocket === "worked" ? WAIT_MS_MAX : waitMs);
    events.reached();
    return true;
  }

  function giveUpSocket(): void {
    events.hung();
    startPolling();
  }

  function startPolling(): void {
    if (choice.signal.aborted) return;
    close();
    connection = new PollingConnection(bridge, events);
    events.fellBack();
  }

  function fail(): void {
    if (choice.signal.aborted) return;
    close();
    events.closed();
  }

  function endChoice(): void {
    clearTimeout(timer);
    choice.abort();
  }

  function close(): void {
    endChoice();
    connection.close();
  }

  return { send: (frame) => connection.send(frame), close };
}

/** Times an HTTP request. Returns how much longer a working WebSocket may need, or null if the request fails. */
async function measureWaitMs(bridge: Bridge, signal: AbortSignal): Promise<number | null> {
  const askedAt = performance.now();
  const options = { signal, cache: "no-store", redirect: "manual" } as const;
  const response = await fetch(urlAt(bridge, "bridge"), options).catch(() => null);
  if (response === null) return null;
  // A bridge without a node says so at once, but delays its greeting on a WebSocket.
  if (response.status >= 500) return WAIT_MS_MAX;
  return Math.min(WAIT_MS_MAX, EXTRA_ROUND_TRIPS * (performance.now() - askedAt));
}
