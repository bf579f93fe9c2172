/** The places to which the Back button returns. */

import { goToNewest } from "../messages/history";
import { jumpInRoom } from "../messages/jumpInRoom";

import { closePanel, findRoom, type Panel, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { enterRoom, openRoom } from "../rooms/rooms";
import { openThread } from "../threads/threads";
import { beginOpening, endOpening, setJumped, type TopMessage } from "../model/readState";

export interface Place {
  room: string;
  /** Null at the end of the room. */
  top: TopMessage | null;
  /** Null at the end of the thread. */
  threadTop: TopMessage | null;
  panel: Panel;
  thread: string | null;
  search: { query: string; serial: number } | null;
}

export function currentPlace(
  { current, panel, thread, overlay, search }: State,
  tops: Pick<Place, "top" | "threadTop">,
): Place {
  const { query, serial } = search;
  return {
    room: current,
    ...tops,
    panel,
    thread: thread?.threadId ?? null,
    search: overlay.kind === "search" ? { query, serial } : null,
  };
}

/** Does nothing if the user has left the room since. */
export function returnToPlace(
  context: UpdateContext,
  { room: name, top, threadTop, panel, thread, search }: Place,
): void {
  const { state } = context;
  const room = findRoom(state, name);
  if (!room?.joined) return;
  if (top) {
    enterRoom(context, room);
    endOpening(room);
    setJumped(room, true);
    room.reading.jumpOffset = top.offset;
    jumpInRoom(context, room, top.id, true);
  } else if (name === state.current && room.unread === 0) goToNewest(context, room);
  else {
    beginOpening(room);
    openRoom(context, name);
  }
  if (thread !== null) {
    openThread(context, thread);
    if (state.thread) state.thread.reading.returnsTo = threadTop;
  } else {
    closePanel(state);
    state.panel = panel;
  }
  if (search)
    state.overlay = { kind: "search", ...(search.serial !== state.search.serial && { query: search.query }) };
  else if (state.overlay.kind === "search") state.overlay = { kind: "none" };
}
