/** The slash commands for catching up, threads, pins and links. `targets.ts` says which message they mean. */
import { countScalars } from "../../text/countScalars";
import { linkedMessage } from "../../text/messageLink";
import { momentText } from "../../text/time";
import { takesAcknowledgement } from "../attention/urgent";
import { ACKNOWLEDGED } from "../model/reactionSigns";
import {
  composerRoom,
  findOrAddRoom,
  foldsRepliesIn,
  hasNode,
  wholeText,
  type ComposerNote,
  type Message,
  type Room,
} from "../model/state";
import { isSentMessage } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";
import { deleteCopy, describeStoring, setCopyWanted } from "../offline/storing";
import { markAsUnread } from "../rooms/catchingUp";
import { jumpToMessage, openMessageLink } from "../rooms/jump";
import { setPinned } from "../threads/pins";
import { openThread, setFolding } from "../threads/threads";
import { infoNote, warningNote, type RunCommand } from "./commandParts";
import { splitLinks } from "../../text/fileLinks";
import { splitReminder } from "../../text/times";
import { changeDraft, clearDraft, deleteMessage, toggleReaction } from "../messages/composer";
import { startEdit } from "../messages/editing";
import { goToNewest } from "../messages/history";
import { acknowledgeUrgent, addToOutbox } from "../messages/outbox";
import { waitingText } from "../messages/waiting";
import { reactionEffect } from "../messages/reactionEffect";
import { saveMessage, setReminder } from "../messages/saving";
import { setOverlay } from "../panels/ui";
import { hasName } from "../people/knownPeople";
import { followThread } from "../threads/following";
import { commandTarget } from "./targets";

const TOO_LONG = "Not sent: the text is too long.";

export const unread = onMessage((context, { id }) => markAsUnread(context, id));
export const thread = onMessage((context, { id }) => openThread(context, id));
export const link = onMessage((context, { id }) => context.addEffect({ type: "copy_link", id }));
export const forward = onMessage((context, { id }, _nonce, to) =>
  setOverlay(context, { kind: "forward", id, to }),
);
export const pin = onMessage((context, message, nonce) => setPinned(context, message, true, nonce));
export const unpin = onMessage(
  (context, message, nonce) => setPinned(context, message, false, nonce),
  "No pinned message is in view. /pins lists all of them.",
);

export const follow = onMessage((context, { id }) => followThread(context, id, true));
export const unfollow = onMessage((context, { id }) => followThread(context, id, false));

export const save = onMessage((context, { id }) => saveMessage(context, id, "forget"));

/** With a text, sends that as a note to the user, and sets the reminder for the note. */
export const remind: RunCommand = (context, room, argument, nonce) => {
  const { state, now } = context;
  const parsed = splitReminder(argument, now);
  if (!parsed)
    return warningNote("When? /remind 30m, 2 hours, 14:00, tomorrow, monday 09:00, or a later date");
  const { at, text } = parsed;
  if (text === "")
    return onMessage((context, { id }) => setReminder(context, id, at))(context, room, "", nonce);
  if (!state.isMember) return warningNote("Set a password first: only an account can have reminders.");
  if (countScalars(text) > state.limits.text) return warningNote(TOO_LONG);
  const notes = findOrAddRoom(state, `@${state.me?.name}`).name;
  addToOutbox(context, notes, nonce, {
    kind: "send",
    text,
    replyTo: null,
    remindAt: (at - state.connection.clockAhead) * 1000,
  });
  return infoNote(`Reminder: ${momentText(at, now)}. /saved lists it.`);
};

export const also: RunCommand = (context, room, text, nonce) => {
  const own = commandTarget(context.state, room);
  const replyTo = room.draft.replyTo ?? room.threadId;
  if (countScalars(text) > context.state.limits.text) return warningNote(TOO_LONG);
  if (text !== "" && replyTo !== null)
    addToOutbox(context, room.name, nonce, { kind: "send", text, replyTo, isBroadcast: true });
  else if (own?.replyTo) addToOutbox(context, room.name, nonce, { kind: "broadcast_reply", id: own.id });
  else return warningNote("In a thread, /also TEXT replies, and also sends the reply to the room.");
  return null;
};

/** Anything but an emoji opens the picker, which finds emoji by their names. */
export const react = onMessage((context, message, nonce, emoji) => {
  if (!/^[^\sa-z]+$/i.test(emoji))
    return setOverlay(context, { kind: "emoji", message: message.id, query: emoji.replaceAll(":", "") });
  const { state } = context;
  const page = state.attention.urgent.byId(message.id);
  if (emoji === ACKNOWLEDGED && page && takesAcknowledgement(page))
    return acknowledgeUrgent(context, page, nonce);
  const effect = reactionEffect(state, message, emoji);
  toggleReaction(context, message.id, emoji, nonce);
  return effect && infoNote(hasNode(state) ? effect.done : `Waiting for a connection: ${effect.offer}.`);
});

export const reply: RunCommand = (context, room, text, nonce) => {
  const message = commandTarget(context.state, room);
  if (!message || text === "")
    return warningNote(message ? "Add a text: /reply TEXT" : "There is no message to reply to.");
  goToNewest(context, room);
  const broadcast = room.draft.isBroadcast && { isBroadcast: true };
  addToOutbox(context, room.name, nonce, { kind: "send", text, replyTo: message.id, ...broadcast });
  if (foldsRepliesIn(context.state, room)) openThread(context, message.id);
  return null;
};

const NOT_WRITTEN = "You have no message here.";

export const edit: RunCommand = (context, room, text, nonce) => {
  const message = commandTarget(context.state, room);
  if (!message) return warningNote(NOT_WRITTEN);
  // People bring `s/old/new/` from sed and IRC, and never mean it as the new text.
  if (/^s\/.*\//.test(text))
    return warningNote("/edit TEXT replaces the whole message. /edit alone lets you change a part.");
  clearDraft(context, room);
  if (text === "") startEdit(context, message.id, room.threadId !== null);
  else {
    const { links } = splitLinks(message.id, message.text);
    addToOutbox(context, room.name, nonce, {
      kind: "edit",
      id: message.id,
      text: wholeText({ text, links }),
      original: waitingText(context.state, message.id) ?? message.text,
    });
  }
  return null;
};

/** Deletes the user's last message or, after a second Enter, all loaded messages of the person who last had a name. */
export const deleteMessages: RunCommand = (context, room, name, nonce) => {
  if (name === "") {
    const own = commandTarget(context.state, room);
    if (own) deleteMessage(context, own.id, nonce);
    return own ? null : warningNote(NOT_WRITTEN);
  }
  const messages = room.timeline.filter(isSentMessage).filter(({ deleted }) => !deleted);
  const author = messages.findLast(({ from }) => hasName({ name: from }, name))?.uid;
  const theirs = messages.filter(({ uid }) => uid === author);
  if (theirs.length === 0)
    return warningNote(`${name} has written nothing here. /delete alone deletes your last message.`);
  const question = `Delete ${theirs.length === 1 ? "1 message" : `${theirs.length} messages`} of ${name} permanently? Press Enter again to confirm.`;
  if (room.note?.text !== question) return warningNote(question);
  theirs.forEach(({ id }, at) => deleteMessage(context, id, `${nonce}${at}`));
  return null;
};

/** Returns a command that acts on each failed message of the room. */
export function onFailed(act: (context: UpdateContext, nonce: string) => void): RunCommand {
  return (context, { name }) => {
    const failed = context.state.outbox.filter(({ room, problem }) => room === name && problem !== null);
    for (const { nonce } of failed) act(context, nonce);
    return failed.length > 0 ? null : warningNote("No message has failed here.");
  };
}

function onMessage(
  act: (context: UpdateContext, message: Message, nonce: string, argument: string) => ComposerNote | void,
  problem = "There is no message here.",
): RunCommand {
  return (context, room, argument, nonce) => {
    const message = commandTarget(context.state, room);
    if (!message) return warningNote(problem);
    return act(context, message, nonce, argument) ?? null;
  };
}

export function replies(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (!["fold", "show", ""].includes(argument)) return warningNote("/replies fold, or /replies show");
  setFolding(context, argument === "" ? !context.state.foldsReplies : argument === "fold");
  return infoNote(
    context.state.foldsReplies
      ? "Replies are shown only in their threads."
      : "Replies are shown in the room.",
  );
}

export function openLink(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const text = argument || (commandTarget(context.state, room)?.text ?? "");
  const id =
    text
      .split(/\s+/)
      .map(linkedMessage)
      .find((one) => one !== null) ?? null;
  if (id === null) return warningNote("That is not a link to a message. /open LINK");
  // The command stays until the message is found, so that further words are not posted here.
  const line = room.draft.text;
  openMessageLink(context, id, (context, name, found) => {
    for (const inThread of [false, true])
      if (composerRoom(context.state, inThread)?.draft.text === line) changeDraft(context, "", inThread);
    jumpToMessage(context, name, found);
  });
  return { ...infoNote("Looking for the message…"), keepsCommand: true };
}

export function offline(context: UpdateContext, _room: Room, argument: string): ComposerNote {
  if (argument === "delete") {
    deleteCopy(context);
    return infoNote("The offline copy is deleted. /offline off also stops new ones.");
  }
  if (!["on", "off", ""].includes(argument)) return warningNote("Type /offline on, off or delete.");
  if (argument !== "") setCopyWanted(context, argument === "on");
  return infoNote(describeStoring(context.state));
}
