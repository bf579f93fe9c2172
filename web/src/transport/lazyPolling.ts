/** Loads the polling transport on demand. Most users never need it, and the page must stay small to open fast. */
import type { ConnectionEvents, ServerConnection } from "./connection";

const load = () => import("./polling");

/**
 * Loads the polling module in advance. Loading it only when polling is needed could fail: by then the network may be
 * bad, or an upgraded server may no longer serve this version of the file.
 */
export function preloadPolling(): void {
  load().catch(() => undefined);
}

export function openLazyPolling(events: ConnectionEvents): ServerConnection {
  let connection: ServerConnection | null = null;
  let isClosed = false;
  load().then(
    (polling) => {
      if (isClosed) return;
      connection = new polling.PollingConnection(events);
      events.opened();
    },
    () => isClosed || events.closed(),
  );
  return {
    send: (frame) => connection?.send(frame),
    close() {
      isClosed = true;
      connection?.close();
    },
  };
}
