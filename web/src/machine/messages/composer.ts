/**
 * Handles what the user does in the composer: drafts, replies, edits and typing notifications. With `inThread`, a
 * handler is for the composer of the open thread.
 */
import { ROOMS_STALE_MS, TYPING_EVERY_MS } from "../../protocol/limits";
import { countScalars } from "../../text/countScalars";
import { takesAcknowledgement } from "../attention/urgent";
import { ACKNOWLEDGED } from "../model/reactionSigns";
import { acknowledgeUrgent, addToOutbox } from "./outbox";
import { goToNewest } from "./history";
import { overdueChanges, waitingEntries, withWaiting } from "./waiting";
import { hasMode, saveDraft, saveMode } from "../model/drafts";
import { loadEmojiNamesFor } from "./emojiConversion";
import {
  composerRoom,
  currentRoom,
  draftKey,
  isDirect,
  wholeText,
  type Message,
  type Room,
  type State,
} from "../model/state";
import { findMessage } from "../model/mergeMessages";
import { refreshRooms } from "../model/roomListAge";
import type { UpdateContext } from "../model/updateContext";
import { isOpening } from "../model/readState";

/**
 * Returns the message text for what the user typed, or null for a command such as `/help`. A doubled slash escapes the
 * command: `//help` becomes the message `/help`. After whitespace, only a slash with letters or digits is a command,
 * so that indented paths and comments stay text.
 */
export function messageTextOf(typed: string): string | null {
  if (/^\s+\/[a-z0-9]+(\s|$)/i.test(typed)) return null;
  if (!typed.startsWith("/")) return typed;
  return typed.startsWith("//") ? typed.slice(1) : null;
}

export function changeDraft(context: UpdateContext, text: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room) return;
  if (beginsAnew(room.draft.text, text)) room.draft.targets = undefined;
  room.draft.text = text;
  room.typedAt = context.now;
  room.note = null;
  // The list of rooms has the topics for completing `#`, and shows whether a partner's name has passed to another person.
  if (isDirect(room.name) || /^\/|#/.test(text)) refreshRooms(context, ROOMS_STALE_MS);
  loadEmojiNamesFor(context, text);
  if (hasMode(room.draft)) saveMode(context, room);
  if (room.draft.editing !== null) return;
  saveDraft(context, draftKey(room), text);
  sendTyping(context, room, text.trim() !== "" && messageTextOf(text) !== null);
}

/** Returns whether the user has typed a new slash, or pasted another command, as opposed to going on with a command. */
function beginsAnew(before: string, text: string): boolean {
  const [old = "", word = ""] = [before, text].map((line) => /^\s*(\/\S*)/.exec(line)?.[1]);
  const isPasted =
    Math.abs(text.length - before.length) > 1 && !word.startsWith(old) && !old.startsWith(word);
  return text.trim() === "/" || word === "" || old === "" || isPasted;
}

/** Takes one of the answers that a note offers. */
export function chooseDraft(context: UpdateContext, text: string, inThread = false): void {
  changeDraft(context, text, inThread);
  closeNote(context, inThread);
}

export function sendTyping(context: UpdateContext, room: Room, on: boolean): void {
  if (context.state.connection.phase !== "up") return;
  const wasTyping = room.typingSentAt > 0;
  if (on && (!wasTyping || context.now - room.typingSentAt >= TYPING_EVERY_MS)) {
    room.typingSentAt = context.now;
    context.send({ type: "typing", room: room.name, on: true });
  } else if (!on && wasTyping) {
    room.typingSentAt = 0;
    context.send({ type: "typing", room: room.name, on: false });
  }
}

/** Sends the draft as a message or as an edit. Commands stay in the draft; `slashCommands.ts` runs them. */
export function submitDraft(context: UpdateContext, nonce: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room || !context.state.me) return;
  const { editing } = room.draft;
  const text = wholeText(room.draft);
  if (text.trim() === "" && editing !== null)
    room.note = { text: "A message cannot be empty. To remove it, choose Delete in its menu.", tone: "warn" };
  if (text.trim() === "" || countScalars(text) > context.state.limits.text) return;
  room.note = null;
  if (editing !== null) {
    const message = findMessage(room, editing);
    // After a reload, the message may be older than the loaded ones.
    const present = message && withWaiting(context.state, message).text;
    if (present !== text) {
      if (present && asksBeforeOverwriting(context, room, present)) return;
      addToOutbox(context, room.name, nonce, {
        kind: "edit",
        id: editing,
        text,
        original: present ?? room.draft.original,
      });
    }
    clearDraft(context, room);
    return;
  }
  const messageText = messageTextOf(text);
  if (messageText === null) return;
  sendTexts(context, room, [messageText], [nonce]);
}

/** Asks for a second Enter if the message has got another text since its edit began. A further edit brings a new question. */
function asksBeforeOverwriting(context: UpdateContext, room: Room, present: string): boolean {
  if ((room.draft.original ?? present).trim() === present.trim()) return false;
  room.draft.original = present;
  room.note = {
    text: "This message was edited elsewhere meanwhile. Send again to overwrite that.",
    tone: "warn",
  };
  saveMode(context, room);
  return true;
}

/**
 * Empties the draft and sends `texts`, each as a message with its nonce. If the draft was a reply, only the first
 * message becomes a reply.
 */
export function sendTexts(context: UpdateContext, room: Room, texts: string[], nonces: string[]): void {
  const { isBroadcast } = room.draft;
  const replyTo = takeDraft(context, room);
  texts.forEach((text, i) =>
    addToOutbox(context, room.name, nonces[i] ?? "", {
      kind: "send",
      text,
      replyTo: i > 0 ? room.threadId : replyTo,
      ...(isBroadcast && { isBroadcast }),
    }),
  );
}

/** Empties the draft because it is being sent. Returns the id of the message that it answers. */
export function takeDraft(context: UpdateContext, room: Room): string | null {
  const replyTo = room.draft.replyTo ?? room.threadId;
  clearDraft(context, room);
  room.typingSentAt = 0;

  goToNewest(context, room);
  if (room.unread === 0 && !isOpening(room)) room.reading.firstUnread = null;
  return replyTo;
}

export function setBroadcast(context: UpdateContext, on: boolean): void {
  const { thread } = context.state;
  if (!thread) return;
  thread.draft.isBroadcast = on;
  saveMode(context, thread);
  // Enter would do nothing on the checkbox.
  context.addEffect({ type: "focus_composer", inThread: true });
}

export function closeNote(context: UpdateContext, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room) return;
  room.note = null;
  focusComposer(context, room, false);
}

export function focusComposer(context: UpdateContext, room: Room, evenOnPhones: boolean): void {
  context.addEffect({ type: "focus_composer", evenOnPhones, inThread: room.threadId !== null });
}

/** Clears the draft. If the user was editing a message, restores the text that the composer held before the edit. */
export function clearDraft(context: UpdateContext, room: Room): void {
  const text = room.draft.editing === null ? "" : room.draft.textBeforeEdit;
  const hadMode = hasMode(room.draft);
  room.draft = { text, replyTo: null, editing: null, textBeforeEdit: "" };
  if (hadMode) saveMode(context, room);
  if (text === "") saveDraft(context, draftKey(room), text);
}

export function startReply(context: UpdateContext, id: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room || !findMessage(room, id)) return;
  if (room.draft.editing !== null) clearDraft(context, room);
  room.draft.replyTo = id;
  focusComposer(context, room, true);
}

export function cancelReplyOrEdit(context: UpdateContext, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room) return;
  if (room.draft.editing !== null) clearDraft(context, room);
  room.draft.replyTo = null;
  focusComposer(context, room, false);
}

/** Finds a message in the current room or in the open thread. */
export function findShownMessage(state: State, id: string): Message | undefined {
  const room = currentRoom(state);
  return (room && findMessage(room, id)) ?? (state.thread ? findMessage(state.thread, id) : undefined);
}

export function deleteMessage(context: UpdateContext, id: string, nonce: string): void {
  const room = currentRoom(context.state);
  const message = findShownMessage(context.state, id);
  // Administrators, and the managers of private rooms, may also delete other people's messages. So the web app does not
  // check the author; the server does.
  if (!room || !message || message.deleted) return;
  for (const place of [room, context.state.thread])
    if (place?.draft.editing === id) clearDraft(context, place);
  addToOutbox(context, room.name, nonce, { kind: "delete", id });
}

export function toggleReaction(context: UpdateContext, id: string, emoji: string, nonce: string): void {
  const { state } = context;
  const room = currentRoom(state);
  const message = findShownMessage(state, id);
  if (!room || !message || message.deleted || message.status !== "sent" || !state.me) return;
  const on = !withWaiting(state, message).reactions[emoji]?.includes(state.me.name);
  const page = state.attention.urgent.byId(id);
  if (on && emoji === ACKNOWLEDGED && page && takesAcknowledgement(page))
    return acknowledgeUrgent(context, page, nonce);
  // People click again when the first click seems to have had no effect.
  const isWaiting = waitingEntries(state, id).some(
    ({ body }) => body.kind === "react" && body.emoji === emoji,
  );
  if (!on && isWaiting && overdueChanges(state, id).length > 0)
    context.showToast(`You took back your ${emoji}, which was still waiting to be sent.`, "warn");
  addToOutbox(context, room.name, nonce, { kind: "react", id, emoji, on });
}

/**
 * Returns whether the user has written the message. A message's id starts with the author's uid, which stays the same
 * when the author's name changes. An imported message keeps its id too, but has the uid of the user who has claimed it.
 */
export function isSentBy(message: Message, user: State["me"]): boolean {
  if (user === null) return false;
  return (
    message.id.startsWith(`${user.uid}.`) ||
    (message.uid === user.uid && message.origin.startsWith("import:"))
  );
}
