/**
 * Runs the queue of requests that the web app sends by itself. A node answers in order, so each request in flight
 * delays the user's next message; after a failover, it also delays those of everybody else.
 */

import type { State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestDueRooms } from "../rooms/roomPagination";
import { requestStaleCounts } from "../rooms/unreadCounts";
import { requestStaleThreads } from "../threads/following";

/** With two, the node works on one request while the other one travels. */
const IN_FLIGHT_MAX = 2;

export function runBackground(context: UpdateContext): void {
  const { phase, background } = context.state.connection;
  if (phase !== "up") return;
  for (const check of [requestStaleCounts, requestStaleThreads, requestDueRooms]) background.add(check);
  for (const work of background) {
    if (isConnectionBusy(context.state)) return;
    background.delete(work);
    work(context);
  }
}

function isConnectionBusy({ pendingRequests }: State): boolean {
  const pending = Object.values(pendingRequests);
  return pending.length >= IN_FLIGHT_MAX || pending.some(({ kind }) => kind === "outbox_entry");
}
