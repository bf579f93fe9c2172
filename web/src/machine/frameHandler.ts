/** Dispatches the server's frames to their handlers. */
import type { Frame, ServerFrame } from "../protocol/frames";
import { COUNT_TIMEOUT_MS, RESPONSE_TIMEOUT_MS, SPREAD_MS } from "../protocol/limits";
import { tooOldText } from "../protocol/serverVersion";
import { requestNewest, applyDeferred, onHistory, reopen } from "./messages/history";
import { removeFromLists, updateLists } from "./messages/liveLists";
import { endSubscription, isSessionFull } from "./model/subscriptions";
import { noteForCopy } from "./offline/syncing";
import { onAround, onAroundRefused } from "./rooms/jump";
import { onUnreadChanged } from "./rooms/unreadCounts";
import { dropConnection, endConnection } from "./session/connection";
import { leaveOldServer } from "./session/otherServer";
import { onRemovedFromChat } from "./session/removal";
import { onFitness } from "./session/failover";
import { onMentioned, onMessageUpdate, onNewMessage, onSent, onTopic } from "./messages/messages";
import {
  onEntryRefused,
  onEntryUnanswered,
  TRANSIENT_ERRORS,
  RETRY_WAIT_MS,
  confirmEntry,
} from "./messages/outbox";
import { onAway, onTyping, onUserJoin, onUserLeave, onUserListUpdate } from "./people/presence";
import { onRead } from "./attention/unread";
import {
  onNoSuchRoom,
  loseRoom,
  onExpelled,
  onMemberChanged,
  onRenamedRoom,
  openInBackground,
} from "./rooms/roomNotices";
import { onRoomsPage } from "./rooms/roomPagination";
import { onJoinRefused, onRoom } from "./rooms/rooms";
import { closeChat, onCodeNeeded, onRenamed, onSession, onSessionRefused } from "./session/session";
import { findRoom, isPrivate, type PendingRequest } from "./model/state";
import { relistRooms } from "./model/roomListAge";
import type { UpdateContext } from "./model/updateContext";
import { onDirectoryChanged } from "./session/directory";
import { onRareFrame } from "./rareFrames";
import { onUrgentMessages } from "./attention/urgent";
import { refreshPageEvents } from "./threads/pageEvents";
import { forgetTextsIn } from "./model/attention";
import { onThreadCalled, onThreadsChanged, onThreadState } from "./threads/following";

export function onFrame(context: UpdateContext, frame: ServerFrame): void {
  updateNodeReachable(context, frame);
  noteForCopy(context, frame);
  updateLists(context.state, frame);
  const request = takeRequest(context, frame);
  if (request?.kind === "callback") request.onAnswer(frame, context);
  switch (frame.type) {
    case "connect":
      return onConnect(context, frame);
    case "fitness":
      return onFitness(context, frame);
    case "sign_on_due":
      context.state.signOnDue = frame.until ?? null;
      return;
    case "session":
      // After a sign-in, the node sends its reminder again if it is still due.
      if (request?.kind === "session") context.state.signOnDue = null;
      return onSession(context, frame, request?.kind === "session");
    case "second_factor_needed":
      return onCodeNeeded(context, frame);
    case "room":
      if (request?.kind !== "join") return;
      if (request.room === frame.room) return onRoom(context, frame, request.resumed);
      // The room's name has changed, because an administrator made the room private while the user was offline.
      return onRenamedRoom(context, request.room, frame, request.resumed);
    case "history":
      if (request?.kind === "history") onHistory(context, frame, request);
      if (request?.kind === "around") onAround(context, frame, request);
      return;
    case "rooms_page":
      return onRoomsPage(context, frame, request);
    case "rooms_changed":
      return relistRooms(context, SPREAD_MS);
    case "sent":
      return onSent(context, frame);
    case "ok":
    case "done":
      if (request?.kind === "outbox_entry") confirmEntry(context, request.nonce);
      return;
    case "error":
      return onError(context, frame, request);
    case "new_message":
      return onNewMessage(context, frame);
    case "message_update":
      return onMessageUpdate(context, frame);
    case "topic":
      return onTopic(context, frame);
    case "typing":
      return onTyping(context, frame);
    case "user_join":
      return onUserJoin(context, frame);
    case "user_leave":
      return onUserLeave(context, frame);
    case "user_list_update":
      return onUserListUpdate(context, frame);
    case "away":
      return onAway(context, frame);
    case "read":
      return onRead(context, frame);
    case "unread_changed":
      return onUnreadChanged(context, frame);
    case "thread_called":
      return onThreadCalled(context, frame);
    case "thread_state":
      return onThreadState(context, frame);
    case "threads_changed":
      return onThreadsChanged(context, frame.state);
    case "urgent_messages":
      if (request?.kind === "outbox_entry") confirmEntry(context, request.nonce);
      refreshPageEvents(context, frame.messages);
      return onUrgentMessages(context, frame);
    case "mentioned":
    case "called":
      return onMentioned(context, frame);
    case "directory":
      // The callback of a request handles its answer.
      if (frame.re === undefined) onDirectoryChanged(context, frame);
      return;
    case "member_changed":
      return onMemberChanged(context, frame);
    case "renamed":
      return onRenamed(context, frame);
    case "rank":
      context.state.rank = frame.rank;
      return;
    case "joined":
      return openInBackground(context, frame.room);
    case "expelled":
      return onExpelled(context, frame);
    case "gap":
      return onGap(context, frame);
    case "disconnect":
      return onDisconnect(context, frame);
    case "stats":
      context.state.connection.node = frame.node;
      return;
    default:
      return onRareFrame(context, frame);
  }
}

/** Removes and returns the pending request that a frame answers. */
function takeRequest(context: UpdateContext, frame: ServerFrame): PendingRequest | undefined {
  const { state } = context;
  if (!("re" in frame) || frame.re === undefined) return undefined;
  const request = state.pendingRequests[frame.re];
  delete state.pendingRequests[frame.re];
  if (request) restartTimeouts(context, Number(frame.re));
  return request;
}

/** Responses come in order, so the requests after the id `after` are not late while those ahead of them arrive. */
export function restartTimeouts({ state, now }: UpdateContext, after = 0): void {
  for (const [re, request] of Object.entries(state.pendingRequests))
    if (Number(re) > after) request.waitsSince = now;
}

function onConnect(context: UpdateContext, frame: Frame<"connect">): void {
  const refusal = tooOldText(frame.server);
  if (refusal !== null) return leaveOldServer(context, refusal);
  context.state.limits = frame.limits;
  context.state.connection.node = frame.node;
  context.state.connection.clockAhead = context.now - frame.time / 1000;
  context.state.connection.isSecure = frame.secure === true;
  context.state.connection.isChatClosed = frame.access === "closed";
}

/** Frames that prove that a chat node is reachable: the web bridge sends them only while it reaches a node. */
const NODE_FRAMES = new Set<ServerFrame["type"]>([
  "session",
  "room",
  "history",
  "sent",
  "ok",
  "new_message",
  "stats",
]);

/**
 * Records whether a chat node is reachable; the web app shows "connected" only while one is. Receiving a frame is not
 * proof enough, because the web bridge sends some frames even when it reaches no node.
 */
function updateNodeReachable(context: UpdateContext, frame: ServerFrame): void {
  const connection = context.state.connection;
  if (frame.type === "no_node" || (frame.type === "error" && frame.code === "unavailable"))
    connection.hasNoNode = true;
  else if (connection.hasNoNode && NODE_FRAMES.has(frame.type)) connection.hasNoNode = false;
}

function onError(context: UpdateContext, error: Frame<"error">, request: PendingRequest | undefined): void {
  switch (request?.kind) {
    case "session":
      return onSessionRefused(context, error, request);
    case "outbox_entry":
      return onEntryRefused(context, request.nonce, error);
    case "join":
      return onJoinError(context, error, request.room);
    case "history":
      return onHistoryError(context, error, request);
    case "around":
      return onAroundRefused(context, error, request);
    case "rooms":
      return onRoomsPage(context, error, request);
    case "callback":
    case "node_check":
    case "other":
      return;
    case undefined:
      // Three kinds of errors need no toast:
      // - An error with a request id (`re`): the web app no longer waits for that request.
      // - `not_in_room`: the server may have received a typing notification after the user left the room.
      // - Temporary errors: the connection status and each unsent message already show them.
      if (error.re === undefined && error.code !== "not_in_room" && !TRANSIENT_ERRORS.has(error.code))
        context.showToast(error.message, "warn");
  }
}

function onJoinError(context: UpdateContext, error: Frame<"error">, name: string): void {
  const room = findRoom(context.state, name);
  if (!room) return;
  if (error.code === "no_such_room") {
    removeFromLists(context.state, (listed) => listed === name);
    return onNoSuchRoom(context, name);
  }
  endSubscription(room);
  if (room.phase === "loading") room.phase = "none";
  if (TRANSIENT_ERRORS.has(error.code))
    room.retryJoinAt = context.now + (error.retry_after_ms ?? RETRY_WAIT_MS);
  else if (isSessionFull(context.state)) context.showToast(error.message, "warn");
  else onJoinRefused(context, name, error.message);
}

function onHistoryError(
  context: UpdateContext,
  error: Frame<"error">,
  request: Extract<PendingRequest, { kind: "history" }>,
): void {
  const room = findRoom(context.state, request.room);
  if (!room) return;
  if (request.mode === "refresh") {
    if (TRANSIENT_ERRORS.has(error.code))
      room.history.refreshAt = context.now + (error.retry_after_ms ?? RETRY_WAIT_MS);
    return applyDeferred(context, room);
  }
  room.history.catchUpPages = null;
  if (room.phase === "loading") room.phase = "none";
  if (TRANSIENT_ERRORS.has(error.code)) {
    if (request.mode === "newest" || request.mode === "missed") {
      room.retryJoinAt = context.now + (error.retry_after_ms ?? RETRY_WAIT_MS);
    }
  } else if (room.phase === "none" && room.timeline.length === 0)
    onJoinRefused(context, room.name, error.message);
  else context.showToast(error.message, "warn");
}

/**
 * Handles `gap`: the web app has missed too many events for the server to resend them. The web app loads the newest
 * messages instead, and older ones when the user scrolls back.
 */
function onGap(context: UpdateContext, frame: Frame<"gap">): void {
  const room = findRoom(context.state, frame.room);
  if (room) reopen(context, room);
}

function onDisconnect(context: UpdateContext, frame: Frame<"disconnect">): void {
  context.state.connection.isServerStopping = frame.reason === "shutting_down";
  if (frame.reason === "banned" || frame.reason === "kicked") {
    const { state } = context;
    for (const { name } of [...state.rooms]) if (isPrivate(name)) loseRoom(context, name, frame.message);
    // Search results and mentions also come from private rooms that are not open here.
    removeFromLists(state, isPrivate);
    state.linked = {};
    forgetTextsIn(state.attention, isPrivate);
  }
  // After `banned` and `kicked`, the web app must not reconnect by itself. `banned`: an administrator has removed the
  // user. `kicked`: the chat is now closed to guests, and the sign-in page says how to get in.
  if (frame.reason === "banned") onRemovedFromChat(context, frame.message);
  if (frame.reason === "kicked") {
    endConnection(context, "");
    closeChat(context, frame.message);
  }
  if (frame.reason === "replaced") {
    // The session token is no longer valid: the user has changed the password, or has signed this device out from
    // another device. If the password was changed in another tab of this browser, that tab shares its new token before
    // the web app reconnects. Otherwise the server refuses the old token, and the web app asks for the password.
    context.state.isMember = true;
    context.state.signInForm.notice = `${frame.message}. What you wrote is still here.`;
    dropConnection(context);
  }
}

/**
 * Forgets requests that have timed out, and retries those that load or refresh a room's messages, with two exceptions.
 * A request for older or newer messages is retried only when the user scrolls. A jump to a message is not retried; a
 * toast asks the user to try again.
 */
export function expireRequests(context: UpdateContext): void {
  const { state } = context;
  const timeoutMs = state.counts.isAsking ? COUNT_TIMEOUT_MS : RESPONSE_TIMEOUT_MS;
  for (const [re, request] of Object.entries(state.pendingRequests)) {
    if (request.kind === "session" || context.now - request.waitsSince <= timeoutMs) continue;
    delete state.pendingRequests[re];
    if (request.kind === "outbox_entry") onEntryUnanswered(context, request.nonce);
    if (request.kind === "rooms") relistRooms(context);
    if (request.kind === "callback") request.onAnswer(null, context);
    if (request.kind === "around") context.showToast("The server did not answer. Try again.");
    const isPage = request.kind === "history" && (request.mode === "older" || request.mode === "newer");
    if ((request.kind !== "join" && request.kind !== "history") || isPage) continue;
    const room = findRoom(state, request.room);
    if (!room || state.connection.phase !== "up") continue;
    if (request.kind === "history" && request.mode === "refresh") {
      room.history.refreshAt = context.now;
      continue;
    }
    if (request.kind === "history" && request.mode === "newest") requestNewest(context, room);
    else reopen(context, room);
  }
}
