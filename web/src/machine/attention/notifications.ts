/** Plays sounds and shows notifications for messages that the user is not looking at, as their settings ask. */
import type { WireMessage } from "../../protocol/frames";
import type { ThreadState } from "../../protocol/generated";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { withFileNames } from "../../text/linkLabels";
import { toOneLine } from "../../text/oneLine";
import { alertsAt, isSilenced, silences, levelOf } from "./alertRules";
import { notifiesUser } from "./mentions";
import { canBeUnread, isReadingNewest } from "./unread";
import { RECENT_NOTIFICATIONS_MAX } from "../model/attention";
import { advance } from "../model/versionVector";
import {
  findRoom,
  foldsRepliesIn,
  isActiveTab,
  isConversation,
  isDirect,
  isWatched,
  newRoom,
  type NotifySetting,
  placeName,
  type Room,
  type State,
  titleOf,
} from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** How long a text for screen readers stays in the page. */
const ANNOUNCEMENT_MS = 5000;

/** Maximum number of notifications to show at once: after a long absence there may be many mentions. */
const NOTIFICATIONS_MAX = 3;

/** Maximum number of characters of a message in a notification. Desktops truncate longer texts anyway. */
const BODY_CHARS_MAX = 200;

/**
 * Turns notifications on or off. This must follow a click or a key press, because otherwise browsers do not ask the
 * user for permission.
 */
export function toggleNotify(context: UpdateContext): void {
  if (context.state.notify !== "on") return turnNotifyOn(context);
  setNotify(context, "off");
  if (context.state.alerts.push) context.addEffect({ type: "stop_push" });
}

/** Also asks for notifications while the web app is closed, if they are on already. */
export function turnNotifyOn(context: UpdateContext): void {
  const { notify } = context.state;
  if (notify === "on" || notify === "off") context.addEffect({ type: "request_notify_permission" });
  else explainUnavailable(context);
}

export function onNotifyPermission(context: UpdateContext, notify: NotifySetting): void {
  setNotify(context, notify);
  explainUnavailable(context);
}

/** `isLive` is false for a message that the web app has missed while it had no connection. */
export function alertFor(context: UpdateContext, room: Room, message: WireMessage, isLive: boolean): void {
  const { state } = context;
  const level = levelOf(state, room.name);
  if (level === "none" || !canBeUnread(state, message)) return;
  if (!isLive && hasAlerted(state, room, message.ts)) return;
  // The node tells which live replies notify the user.
  const isMention = notifiesUser(state, message.text, isLive ? null : message.reply_to);
  const alerts = alertsAt(level, isMention);
  // The sound is also for the other messages of rooms, unless the user has muted them.
  const sounds = state.sound && (alerts || !(isConversation(room) || state.lists.muted.includes(room.name)));
  if (!(alerts || sounds) || silences(state, message)) return;
  if (alerts) noteAlert(context, room, message, isMention);
  if (!isActiveTab(state)) return;
  const isInView =
    isWatched(state) && room.name === state.current && !(alerts && isInClosedThread(state, room, message));
  if (sounds && (isLive || alerts) && (!isInView || isDirect(room.name)))
    context.addEffect({ type: "play_sound" });
  if (alerts && state.notify === "on" && !isInView) showNotification(context, room, message);
}

/** Alerts for a reply that the node says notifies the user, unless `alertFor` does that for its text or its room. */
export function alertForReply(context: UpdateContext, room: Room, message: WireMessage): void {
  const { state } = context;
  if (levelOf(state, room.name) !== "mentions" || notifiesUser(state, message.text)) return;
  if (!canBeUnread(state, message) || silences(state, message)) return;
  noteAlert(context, room, message, true);
  if (
    !isActiveTab(state) ||
    (isWatched(state) && room.name === state.current && !isInClosedThread(state, room, message))
  )
    return;
  // In other rooms, every message has its sound already.
  if (state.sound && state.lists.muted.includes(room.name)) context.addEffect({ type: "play_sound" });
  if (state.notify === "on") showNotification(context, room, message);
}

/** Alerts for mentions from the time without a connection, of which the web app has only the number. */
export function alertForMissedCount(context: UpdateContext, room: Room, count: number): void {
  if (levelOf(context.state, room.name) === "none") return;
  const noun = isConversation(room) ? "new message" : "new mention";
  alertForMissed(context, room, `${count} ${noun}${count === 1 ? "" : "s"}`);
}

/** Alerts for the replies in a followed thread from the time without a connection, unless the newest has alerted. */
export function alertForMissedReplies(context: UpdateContext, thread: ThreadState): void {
  const { state } = context;
  const room = findRoom(state, thread.room) ?? newRoom(thread.room);
  if (levelOf(state, room.name) !== "mentions") return;
  if (hasAlerted(state, room, thread.last) || (isWatched(state) && state.thread?.threadId === thread.id))
    return;
  rememberAlert(state, room, thread.last);
  alertForMissed(context, room, `New replies to: ${sanitizeLine(thread.text)}`);
}

function alertForMissed(context: UpdateContext, room: Room, body: string): void {
  const { state } = context;
  if (isSilenced(state, context.now * 1000) || !isActiveTab(state)) return;
  const title = sanitizeLine(titleOf(room));
  setAnnouncement(state, `${title}: ${body}`);
  if (state.sound) context.addEffect({ type: "play_sound" });
  const shown = context.effects.filter((effect) => effect.type === "notify");
  if (state.notify === "on" && shown.length < NOTIFICATIONS_MAX)
    context.addEffect({ type: "notify", tag: `missed ${room.name}`, room: room.name, title, body });
}

function hasAlerted({ attention }: State, { name }: Room, time: number): boolean {
  return attention.alerted.some(({ room, ts }) => room === name && ts === time);
}

function rememberAlert({ attention }: State, { name }: Room, ts: number): void {
  attention.alerted = [...attention.alerted, { room: name, ts }].slice(-RECENT_NOTIFICATIONS_MAX);
}

function isInClosedThread(state: State, room: Room, { id, reply_to }: WireMessage): boolean {
  return reply_to !== undefined && foldsRepliesIn(state, room) && !state.thread?.timeline.byId(id);
}

/** The room's badge is an alert too, so the web app notes the message even if it makes no sound and no notification. */
function noteAlert(context: UpdateContext, room: Room, message: WireMessage, isMention: boolean): void {
  const { alerts } = context.state;
  announce(context.state, room, message);
  rememberAlert(context.state, room, message.ts);
  if (isMention || isConversation(room)) alerts.wasNotified = true;
  if (alerts.targets.length === 0 || isReadingNewest(context, room)) return;
  const earlier = alerts.shown.find((alert) => alert.room === room.name && !alert.isSeen);
  if (earlier) advance(earlier.since, message.origin, message.seq);
  else alerts.shown.push({ room: room.name, since: { [message.origin]: message.seq }, isSeen: false });
}

/** Tells screen readers of a message, as plain text. */
export function announce(state: State, room: Room, { from, uid, text = "", reply_to }: WireMessage): void {
  const elsewhere = isDirect(room.name) ? " in a direct message" : ` in ${placeName(state, room.name)}`;
  const place =
    room.name !== state.current ? elsewhere : reply_to && foldsRepliesIn(state, room) ? " in a thread" : "";
  setAnnouncement(
    state,
    sanitizeLine(`${state.directory.markedName(from, uid)}${place}: ${toOneLine(withFileNames(text))}`),
  );
}

function setAnnouncement(state: State, text: string): void {
  state.announcement = text;
  state.announcedAt = state.updatedAt;
}

/** A screen reader has taken the text by now. It must not stay in the page, where it would outlast its message. */
export function expireAnnouncement({ state, now }: UpdateContext): void {
  if (now - state.announcedAt >= ANNOUNCEMENT_MS) state.announcement = "";
}

function showNotification(context: UpdateContext, room: Room, message: WireMessage): void {
  // A notification replaces any earlier one with the same tag. So an author who writes many messages to a room causes
  // only one notification on the screen.
  const tag = `${message.uid} ${room.name}`;
  const shown = context.effects.filter((effect) => effect.type === "notify");
  const previous = shown.find((effect) => effect.tag === tag);
  if (previous) context.effects.splice(context.effects.indexOf(previous), 1);
  else if (shown.length >= NOTIFICATIONS_MAX) return;
  const from = sanitizeLine(message.from);
  context.addEffect({
    type: "notify",
    tag,
    room: room.name,
    title: isDirect(room.name) ? from : `${from} in ${sanitizeLine(titleOf(room))}`,
    body: Array.from(toOneLine(sanitizeText(withFileNames(message.text ?? ""))))
      .slice(0, BODY_CHARS_MAX)
      .join(""),
  });
}

function setNotify(context: UpdateContext, notify: NotifySetting): void {
  context.state.notify = notify;
  context.addEffect({ type: "save_value", key: "notify", value: notify === "on" ? "on" : null });
}

function explainUnavailable(context: UpdateContext): void {
  const { notify } = context.state;
  if (notify === "blocked")
    context.showToast(
      "The browser blocks notifications for the chat. Its settings for this site can allow them.",
      "warn",
    );
  else if (notify === "unavailable")
    context.showToast("This browser does not allow notifications here. They may work over https.", "warn");
}
