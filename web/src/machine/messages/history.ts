/**
 * Loads messages of a room: older and newer ones when the reader scrolls, the newest ones, and those that the web app
 * missed while it was disconnected.
 *
 * While a request is pending, the server keeps sending live events, and the response may lack these events. So the web
 * app also keeps them in `deferred` and applies them again after the response. Applying an event twice does no harm.
 */
import type { Frame, WireMessage } from "../../protocol/frames";
import {
  CATCH_UP_EVENTS,
  CATCH_UP_PAGES_MAX,
  INITIAL_MESSAGES,
  PAGE_MESSAGES,
  SCROLLBACK_ITEMS_KEPT,
  SCROLLBACK_ITEMS_MAX,
} from "../../protocol/limits";
import { showUnreadOrRead } from "./jumpInRoom";
import { addToThreads, changeMessage, forgetThreads } from "./threadUpdates";
import { unsentMessages } from "./outbox";
import { markRead, countUnread, mayHaveUnread } from "../attention/unread";
import { applyRefresh } from "./reloadMessages";
import { findRoom, isDirect, recount, type PendingRequest, type Room } from "../model/state";
import { Timeline } from "../model/timeline";
import {
  findMessage,
  firstSent,
  insert,
  lastSent,
  mergeMessage,
  mergeMessages,
  trimNewest,
  trimOldest,
  applyUpdate,
} from "../model/mergeMessages";
import {
  dropRequests,
  hasPendingRequest,
  isLoadingHistory,
  type UpdateContext,
} from "../model/updateContext";
import { advance, coversMessage } from "../model/versionVector";
import { fromWire, changeOf } from "../model/wireMessages";
import { alertFor } from "../attention/notifications";
import { beginOpening, endOpening, isOpening } from "../model/readState";

type HistoryRequest = Extract<PendingRequest, { kind: "history" }>;

/** Returns whether a pending request will add or replace loaded messages of this room, and not just update them. */
function isWindowChanging(context: UpdateContext, room: Room): boolean {
  return hasPendingRequest(
    context.state,
    (request) =>
      (request.kind === "join" ||
        request.kind === "around" ||
        (request.kind === "history" && request.mode !== "refresh")) &&
      request.room === room.name,
  );
}

export function requestOlder(context: UpdateContext, room: Room): void {
  const first = firstSent(room.timeline);
  if (
    room.isCopy ||
    !room.history.hasOlder ||
    !first ||
    context.state.connection.phase !== "up" ||
    isWindowChanging(context, room)
  )
    return;
  context.request(
    { type: "history", room: room.name, before: first.ts, limit: PAGE_MESSAGES },
    { kind: "history", room: room.name, mode: "older", boundaryTs: first.ts },
  );
}

export function requestNewer(context: UpdateContext, room: Room): void {
  const last = lastSent(room.timeline);
  if (
    !room.history.hasNewer ||
    !last ||
    context.state.connection.phase !== "up" ||
    isWindowChanging(context, room)
  )
    return;
  context.request(
    { type: "history", room: room.name, after: last.ts, limit: PAGE_MESSAGES },
    { kind: "history", room: room.name, mode: "newer", boundaryTs: last.ts },
  );
}

/** Requests the newest messages, which will replace the loaded ones. */
export function requestNewest(context: UpdateContext, room: Room): void {
  if (room.phase === "none") room.phase = "loading";
  dropRequests(
    context.state,
    (request) => request.kind === "history" && request.room === room.name && request.mode !== "missed",
  );
  context.request(
    { type: "history", room: room.name, limit: INITIAL_MESSAGES },
    { kind: "history", room: room.name, mode: "newest", boundaryTs: 0 },
  );
}

/**
 * Requests the next batch of events that the web app missed while it was disconnected. After `CATCH_UP_PAGES_MAX`
 * batches, the web app gives up and loads the room's newest messages instead.
 */
export function requestMissed(context: UpdateContext, room: Room): void {
  if ((room.history.catchUpPages ?? 0) >= CATCH_UP_PAGES_MAX) return reopen(context, room);
  room.history.catchUpPages ??= 0;
  context.request(
    { type: "history", room: room.name, since: { ...room.history.since }, limit: CATCH_UP_EVENTS },
    { kind: "history", room: room.name, mode: "missed", boundaryTs: 0 },
  );
}

/**
 * Loads the newest messages of a room again, in place of the loaded ones. The web app does this when it has missed too
 * many events to request them all, or when the server has not answered in time.
 */
export function reopen(context: UpdateContext, room: Room): void {
  dropRequests(
    context.state,
    (request) =>
      "room" in request &&
      request.room === room.name &&
      (request.kind === "join" || request.kind === "history"),
  );
  room.history.catchUpPages = null;
  recount(context.state, room.name);
  forgetThreads(room);
  if (isDirect(room.name)) return requestNewest(context, room);
  context.request(
    { type: "join", room: room.name, limit: INITIAL_MESSAGES, short_read: true },
    { kind: "join", room: room.name, resumed: false },
  );
}

/** Drops the room's messages. They are loaded again when the user opens it. */
export function unloadRoom(context: UpdateContext, room: Room): void {
  fillRoom(context, room, [], false);
  forgetThreads(room);
  room.phase = "none";
}

export function onHistoryChanged(context: UpdateContext): void {
  context.state.linked = {};
  for (const room of context.state.rooms.filter(({ phase }) => phase === "open")) {
    room.pinChanges++;
    if (room.name === context.state.current) beginOpening(room);
    else endOpening(room);
    if (room.name === context.state.current || isLoadingHistory(context, room)) reopen(context, room);
    else unloadRoom(context, room);
  }
}

/** Jumps to the end of a room or a thread, as sending does. The messages that this skips stay unread. */
export function goToNewest(context: UpdateContext, room: Room): void {
  if (room.threadId !== null) {
    room.reading.mode = "jumped";
    room.reading.following = true;
    return;
  }
  room.reading.jumpedTo = null;
  // Writing in a room does not mark messages as read that the web app is still waiting for.
  if (isOpening(room) && room.unread > 0 && !findMessage(room, room.reading.firstUnread ?? "")) return;
  room.reading.mode = mayHaveUnread(context.state, room) ? "jumped" : "reading";
  room.reading.jumpTarget = null;
  dropRequests(context.state, (request) => request.kind === "around" && request.room === room.name);
  if (room.history.hasNewer) return requestNewest(context, room);
  room.reading.following = true;
  markRead(context, room);
}

export function onHistory(context: UpdateContext, frame: Frame<"history">, request: HistoryRequest): void {
  const room = findRoom(context.state, request.room);
  if (!room) return;
  switch (request.mode) {
    case "older":
      addOlder(room, frame, request.boundaryTs);
      break;
    case "newer":
      addNewer(room, frame, request.boundaryTs);
      break;
    case "newest":
      openNewest(context, room, frame);
      break;
    case "refresh":
      applyRefresh(context, room, frame, request.boundaryTs);
      break;
    case "missed":
      applyMissed(context, room, frame, frame.since ?? room.history.since);
      break;
  }
  applyDeferred(context, room);
  showUnreadOrRead(context, room);
}

function addOlder(room: Room, frame: Frame<"history">, boundaryTs: number): void {
  const first = firstSent(room.timeline);
  if (!first || first.ts > boundaryTs) return;
  room.history.hasOlder = false;
  mergeMessages(room, frame.messages.map(fromWire));
  room.history.hasOlder = frame.more && frame.messages.length > 0;
  if (room.timeline.length > SCROLLBACK_ITEMS_MAX) {
    trimNewest(room, SCROLLBACK_ITEMS_KEPT);
    if (room.history.hasNewer) room.reading.following = false;
  }
}

function addNewer(room: Room, frame: Frame<"history">, boundaryTs: number): void {
  const last = lastSent(room.timeline);
  if (!last || last.ts < boundaryTs) return;
  room.history.hasNewer = false;
  mergeMessages(room, frame.messages.map(fromWire));
  room.history.hasNewer = frame.more && frame.messages.length > 0;
  if (room.timeline.length > SCROLLBACK_ITEMS_MAX) trimOldest(room, SCROLLBACK_ITEMS_KEPT);
}

function openNewest(context: UpdateContext, room: Room, frame: Frame<"history">): void {
  const opening = room.phase !== "open";
  fillRoom(context, room, frame.messages, frame.more);
  if (!isDirect(room.name)) return;
  // A direct conversation has no `join` response from which to take `since`, the version vector of the received events.
  // So the web app computes `since` from the loaded messages.
  if (opening) room.history.since = {};
  room.history.catchUpPages = isLoadingHistory(context, room) ? room.history.catchUpPages : null;
  for (const message of frame.messages) advance(room.history.since, message.origin, message.seq);
}

/** Applies events that the web app missed while it was disconnected, and requests the next ones if there are more. */
export function applyMissed(
  context: UpdateContext,
  room: Room,
  { messages, updates, more }: Pick<Frame<"history">, "messages" | "updates" | "more">,
  since: Record<string, number>,
): void {
  for (const message of messages) {
    const result = mergeMessage(room, fromWire(message), true);
    addToThreads(context.state, room, fromWire(message));
    if (result !== "new" && result !== "outside") continue;
    // The user may have read the message on another device meanwhile.
    if (coversMessage(room.readMarker.covered, message)) continue;
    countUnread(context, room, message);
    if (!context.state.attention.mentioned.includes(message.id)) alertFor(context, room, message, false);
  }
  for (const update of updates ?? []) changeMessage(context, room, update.id, changeOf(update));
  const before = JSON.stringify(room.history.since);
  room.history.since = since;
  const stuck = messages.length === 0 && JSON.stringify(since) === before;
  if (!more || stuck) {
    room.history.catchUpPages = null;
    return;
  }
  room.history.catchUpPages = (room.history.catchUpPages ?? 0) + 1;
  requestMissed(context, room);
}

/** Replaces the loaded messages of the room, and appends the user's unsent ones. */
export function fillRoom(context: UpdateContext, room: Room, messages: WireMessage[], more: boolean): void {
  room.phase = "open";
  room.isCopy = false;
  room.readMarker.mayHaveUnreadReplies ||= messages.some(({ reply_to }) => reply_to);
  room.history.refreshAt = null;
  room.timeline = Timeline.of(messages.map(fromWire));
  room.history.hasOlder = more;
  room.history.hasNewer = false;
  room.reading.following = true;
  room.reading.newMessagesBelow = 0;
  room.history.newestTs = messages.reduce(
    (newest, message) => Math.max(newest, message.ts),
    room.history.newestTs,
  );
  for (const message of unsentMessages(context.state, room.name)) {
    const known = messages.some((stored) => stored.nonce === message.nonce && stored.uid === message.uid);
    if (!known) insert(room, message);
  }
}

/**
 * Replaces the loaded messages with `messages` from further back in the room. The user's unsent messages stay at the
 * end.
 */
export function showAround(context: UpdateContext, room: Room, messages: WireMessage[]): void {
  fillRoom(context, room, messages, true);
  room.history.hasNewer = true;
  room.reading.following = false;
}

/**
 * Applies the live events in `deferred` again, because the response to a request for messages may lack them. Does
 * nothing while another request for the room's messages is pending.
 */
export function applyDeferred(context: UpdateContext, room: Room): void {
  if (isLoadingHistory(context, room)) return;
  const changes = deepCopy(room.history.deferred);
  if (changes.length > 0) room.history.deferred = [];
  for (const change of changes) {
    if (change.type === "message") mergeMessage(room, change.message, false);
    else applyUpdate(room, change.id, change.change);
  }
}

/**
 * Returns a plain copy of a value from Solid's reactive store. The store returns proxies, and timeline items must not
 * be proxies.
 */
function deepCopy<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T;
}
