/** Handles new messages, and edits, deletions and reactions, as the server sends them. */
import type { Frame, WireMessage } from "../../protocol/frames";
import {
  BELOW_ITEMS_MAX,
  DEFERRED_MAX,
  SCROLLBACK_ITEMS_MAX,
  SINCE_ORIGINS_LONG,
  WINDOW_ITEMS_KEPT,
  WINDOW_ITEMS_MAX,
} from "../../protocol/limits";
import { isIgnored } from "../attention/ignoring";
import { isLeftToThread, mayChangeMention } from "../attention/mentions";
import { getsLiveEvents } from "../model/subscriptions";
import { addToThreads, changeMessage, noteWithoutReplies } from "./threadUpdates";
import { requestMissed } from "./history";
import { alertFor, alertForReply, announce } from "../attention/notifications";
import { findOutboxEntry, confirmEntry } from "./outbox";
import { changeUnreplicated, onCopiesKnown, onOwnMessageArrived } from "./unreplicated";
import { stopTyping } from "../people/presence";
import { markRead, countUnread } from "../attention/unread";
import {
  findOrAddRoom,
  findRoom,
  foldsRepliesIn,
  isDirect,
  isPrivate,
  newRoom,
  recount,
  type DeferredChange,
  type Message,
  type Room,
  type State,
} from "../model/state";
import { findMessage, mergeMessage, trimOldest } from "../model/mergeMessages";
import { isLoadingHistory, type UpdateContext } from "../model/updateContext";
import { advance } from "../model/versionVector";
import { fromWire, changeOf } from "../model/wireMessages";
import { saveJoined } from "../model/savedRooms";
import { RECENT_NOTIFICATIONS_MAX, recountThreads } from "../model/attention";

export function onNewMessage(context: UpdateContext, frame: Frame<"new_message">): void {
  const ignored = isIgnored(context.state, frame.from, frame.uid);
  const opensRoom = isDirect(frame.room) && !ignored;
  const isFirst = opensRoom && !findRoom(context.state, frame.room);
  const room = opensRoom ? findOrAddRoom(context.state, frame.room) : findRoom(context.state, frame.room);
  if (!room) return;
  // Saves the list of rooms with the new direct conversation, so that the conversation stays open after a reload.
  if (isFirst) {
    saveJoined(context);
    recount(context.state, room.name);
  }
  if (room.note?.endsWithMessage) room.note = null;
  if (room.name === context.state.current && frame.reply_to === undefined) noteWithoutReplies(room, frame.id);
  advanceSince(context, room, frame.origin, frame.seq);
  stopTyping(room, frame.uid);
  const message = fromWire(frame);
  const isOwn = frame.uid === context.state.me?.uid;
  if (room.phase !== "open") {
    if (room.phase === "loading") deferWhileLoading(context, room, { type: "message", message });
    if (isOwn || ignored) return;
    countUnread(context, room, frame);
    if (!context.state.attention.mentioned.includes(frame.id)) alertFor(context, room, frame, true);
    return;
  }
  const result = addLiveMessage(context, room, message);
  if (isOwn) {
    confirmOwn(context, frame);
    // The server counts even the user's own message as unread, until the web app has sent a new read marker.
    markRead(context, room);
  }
  if (isOwn || ignored || result === "known" || result === "moved") return;
  countUnread(context, room, frame);
  if (room.name === context.state.current) announce(context.state, room, frame);
  if (!context.state.attention.mentioned.includes(frame.id)) alertFor(context, room, frame, true);
}

/** Notes the words of the user's message that have notified nobody. The message shows them below its text. */
export function onUncalled({ state: { attention } }: UpdateContext, { id, words }: Frame<"uncalled">): void {
  attention.uncalled = [...attention.uncalled.filter((other) => other.id !== id), { id, words }].slice(
    -RECENT_NOTIFICATIONS_MAX,
  );
}

/** Lists a room in which somebody has notified the user, and whose messages this tab does not get. */
export function onMentioned(context: UpdateContext, { type, message }: Frame<"mentioned" | "called">): void {
  const { state } = context;
  const known = findRoom(state, message.room);
  // The answer to a first join alerts for nothing.
  if (type === "called" && getsLiveEvents(known) && known?.phase !== "loading") return;
  if (isIgnored(state, message.from, message.uid)) return;
  // A reply in a followed thread does not put its room on the list. A private room may be a conversation.
  const unlisted = newRoom(message.room);
  const staysUnlisted = !known && !isPrivate(message.room) && isLeftToThread(state, unlisted, message);
  const room = staysUnlisted ? unlisted : findOrAddRoom(state, message.room);
  // An edit that names the user makes them follow its thread.
  if (message.edited !== undefined) state.attention.threadsAre = "stale";
  state.attention.mentioned = [...state.attention.mentioned, message.id].slice(-RECENT_NOTIFICATIONS_MAX);
  countUnread(context, room, message);
  recount(state, room.name);
  alertFor(context, room, message, true);
  if (message.reply_to !== undefined && type === "mentioned") alertForReply(context, room, message);
}

/**
 * Adds a new message and limits the number of loaded messages. If the reader is at the bottom, the oldest messages are
 * dropped. If the reader has scrolled up, at most `BELOW_ITEMS_MAX` new messages are added; scrolling down loads the
 * rest.
 */
function addLiveMessage(
  context: UpdateContext,
  room: Room,
  message: Message,
): ReturnType<typeof mergeMessage> {
  const isScrolledUp = room.name === context.state.current && !room.reading.following;
  const isFull =
    room.reading.newMessagesBelow >= BELOW_ITEMS_MAX ||
    room.timeline.length >= SCROLLBACK_ITEMS_MAX + BELOW_ITEMS_MAX;
  if (isScrolledUp && isFull) room.history.hasNewer = true;
  const result = mergeMessage(room, message, false);
  addToThreads(context.state, room, message, result);
  if (result === "outside") deferWhileLoading(context, room, { type: "message", message });
  else if (!isScrolledUp && room.timeline.length > WINDOW_ITEMS_MAX && !needsOldest(context.state, room))
    trimOldest(room, WINDOW_ITEMS_KEPT);
  return result;
}

/** Folded replies take no space. If the newest messages do not fill the screen, the view would load dropped ones again. */
function needsOldest(state: State, room: Room): boolean {
  const { name, timeline } = room;
  if (name !== state.current || !foldsRepliesIn(state, room) || timeline.length > SCROLLBACK_ITEMS_MAX)
    return false;
  const kept = timeline.slice(-WINDOW_ITEMS_KEPT, timeline.length);
  return (
    kept.filter((item) => item.kind === "message" && item.replyTo !== null).length > WINDOW_ITEMS_KEPT / 2
  );
}

/**
 * Removes the user's own message from the outbox. Its `new_message` frame proves that the server has stored it, even if
 * the `sent` frame is still on its way.
 */
function confirmOwn(context: UpdateContext, frame: Frame<"new_message">): void {
  onOwnMessageArrived(context, frame.id);
  if (findOutboxEntry(context.state, frame.nonce)) confirmEntry(context, frame.nonce, frame.id);
}

export function onSent(context: UpdateContext, frame: Frame<"sent">): void {
  const { state } = context;
  const room = findRoom(state, frame.room);
  const entry = findOutboxEntry(state, frame.nonce);
  if (room && state.me && entry?.body.kind === "send" && room.phase === "open") {
    const wireMessage: WireMessage = {
      room: room.name,
      id: frame.id,
      nonce: frame.nonce,
      from: state.me.name,
      uid: state.me.uid,
      ts: frame.ts,
      origin: frame.origin,
      seq: frame.seq,
      text: entry.body.text,
      ...(entry.body.replyTo ? { reply_to: entry.body.replyTo } : {}),
    };
    // After a connection loss, the web app requests only the events after `since`. So this message must not advance
    // `since`: events before it may still be on their way, and the web app would never request them.
    addLiveMessage(context, room, fromWire(wireMessage));
  }
  confirmEntry(context, frame.nonce, frame.id);
  onCopiesKnown(context, frame);
}

export function onMessageUpdate(context: UpdateContext, frame: Frame<"message_update">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  advanceSince(context, room, frame.origin, frame.seq);
  const change = changeOf(frame);
  const { state } = context;
  const changesMention = (text: string) =>
    mayChangeMention(state, room, findMessage(room, frame.id)?.text, text);
  const mayMention = change.text !== undefined && changesMention(change.text);
  if (room.unread > 0 ? change.deleted || mayMention : mayMention && room.readMarker.mayHaveUnreadReplies)
    recount(state, room.name);
  if (change.deleted || mayMention) recountThreads(state.attention, room.name);
  changeMessage(context, room, frame.id, change);
  changeUnreplicated(context, frame.id, change);
  deferWhileLoading(context, room, { type: "change", id: frame.id, change });
}

export function onTopic(context: UpdateContext, frame: Frame<"topic">): void {
  const room = findRoom(context.state, frame.room);
  if (!room) return;
  advanceSince(context, room, frame.origin, frame.seq);
  room.topic = frame.topic;
}

/**
 * Advances `since` to a live event, which marks that event and all earlier ones as received. Does nothing while the
 * web app is still loading missed events, because some earlier events are then missing.
 */
function advanceSince(context: UpdateContext, room: Room, origin: string, seq: number): void {
  if (room.phase !== "open" || room.history.catchUpPages !== null) return;
  const isNewLog = !room.history.since[origin];
  advance(room.history.since, origin, seq);
  // Only an answer of the server drops retired logs from the vector.
  if (isNewLog && Object.keys(room.history.since).length === SINCE_ORIGINS_LONG) requestMissed(context, room);
}

/**
 * Records a live event that arrives while a request for the room's messages is pending. The response may lack the
 * event, so the web app applies the event again after the response.
 */
function deferWhileLoading(context: UpdateContext, room: Room, change: DeferredChange): void {
  if (!isLoadingHistory(context, room)) return;
  if (room.history.deferred.length < DEFERRED_MAX) room.history.deferred.push(change);
}
