/** Handles frames that the server rarely sends, most of which only need a toast. */
import type { Frame, ServerFrame } from "../protocol/frames";
import { sanitizeLine } from "../text/sanitize";
import { momentText } from "../text/time";
import { isSilenced } from "./attention/alertRules";
import { onAlertSettings } from "./attention/alertSettings";
import { onNotifySettings } from "./attention/notifySettings";
import { onRetentionNotice } from "./commands/retention";
import { onHistoryChanged } from "./messages/history";
import { onExpired } from "./rooms/expiry";
import { openInBackground } from "./rooms/roomNotices";
import { onTeam } from "./session/team";
import { findOrAddRoom, isWatched, nodeTime, signedName, isActiveTab } from "./model/state";
import type { UpdateContext } from "./model/updateContext";
import { onPreferences } from "./attention/preferences";
import { onUncalled } from "./messages/messages";
import { onRoomState } from "./rooms/roomStates";
import { loadThread, onReplyBroadcast } from "./threads/threads";

export function onRareFrame(context: UpdateContext, frame: ServerFrame): void {
  switch (frame.type) {
    case "notify":
      if (context.state.isMember) onNotifySettings(context, frame);
      return onAlertSettings(context, frame);
    case "preferences":
      return onPreferences(context, frame);
    case "room_state":
      return onRoomState(context, frame);
    case "groups":
      context.state.attention.groups = frame.groups;
      return;
    case "uncalled":
      return onUncalled(context, frame);
    case "reply_broadcast":
      return onReplyBroadcast(context, frame);
    case "saved_changed":
      context.state.attention.savedChanges++;
      return;
    case "team":
      return onTeam(context, frame);
    case "signed_in":
      // The open dialog shows a code for signing in on another device. The code has just been used, so the dialog
      // closes.
      if (context.state.overlay.kind === "device") context.state.overlay = { kind: "none" };
      return context.showToast(
        `${frame.device || "A program"} (${frame.address}) has signed in as you.`,
        "warn",
      );
    case "invited":
      return onInvited(context, frame);
    case "kept":
      return context.showToast(
        "This chat is invite-only now. You may stay: set a password to come back.",
        "warn",
      );
    case "muted":
      return onMuted(context, frame);
    case "successor":
      return context.showToast(
        `Sent. ${frame.room.slice(1)} is ${frame.write_to} now: write there from now on.`,
      );
    case "password_replaced":
      return onPasswordReplaced(context, frame);
    case "history_changed":
      onHistoryChanged(context);
      if (context.state.thread) context.state.thread.isCopy = true;
      return loadThread(context);
    case "expired":
      return onExpired(context, frame);
    case "retention":
      // A frame with `re` answers `/retain`, whose callback has handled it.
      if (frame.re === undefined) onRetentionNotice(context, frame);
  }
}

/**
 * Adds a private room to the list and loads it in the background, after somebody has added the user to it. If `manager`
 * is set, the user was a member already and has become a manager, so the web app only shows a toast.
 */
function onInvited(context: UpdateContext, { room: name, by, manager }: Frame<"invited">): void {
  const { state } = context;
  if (manager)
    return context.showToast(`${by} made you a moderator of ${name}: you can add and remove people.`);
  const room = findOrAddRoom(state, name);
  // Ignores the frame if the room is already loaded. This happens when an administrator makes a room private: the
  // server then notifies each remaining member twice.
  if (room.phase === "open") return;
  const text = `${by} added you to ${name}.`;
  context.showToast(text);
  if (state.notify === "on" && !isWatched(state) && isActiveTab(state) && !isSilenced(state, nodeTime(state)))
    context.addEffect({ type: "notify", tag: text, room: name, title: sanitizeLine(text), body: "" });
  openInBackground(context, name);
}

/**
 * Tells the user that somebody has muted them, and until when. Without `until`, tells the user that they can write
 * again.
 */
function onMuted(context: UpdateContext, { room, until, why = "" }: Frame<"muted">): void {
  const place = room === undefined ? "" : ` in ${signedName(room)}`;
  const text =
    until === undefined
      ? `You can write again${place}`
      : `You are silenced${place} until ${momentText(until / 1000, context.now)}: you can read, but not write`;
  context.showToast(why === "" ? `${text}.` : `${text} (${why}).`, "warn");
}

/**
 * Tells the user that their password was reset from another device, and how to undo the reset. The server sends the
 * frame again at each sign-in, but the web app shows the message only once.
 */
function onPasswordReplaced(context: UpdateContext, { until }: Frame<"password_replaced">): void {
  if (context.state.undoShown === until) return;
  context.state.undoShown = until;
  context.showToast(
    "Another device has replaced your lost password. If that was not you, type /devices.",
    "warn",
  );
}
