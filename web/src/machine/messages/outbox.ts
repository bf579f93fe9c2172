/**
 * The outbox: messages, edits, deletions and reactions that the server has not confirmed yet.
 *
 * The web app keeps an entry, even across reloads, until the server has answered it, and resends it on each new
 * connection. Every attempt uses the same nonce, so the server stores the entry only once. To keep the entries of a
 * room in order, the web app sends the next one only after the server has answered the previous one.
 */
import type { ClientFrame, Frame } from "../../protocol/frames";
import type { UrgentMessage } from "../../protocol/generated";
import { momentText } from "../../text/time";
import { onAcknowledged } from "../attention/urgent";
import { offerToPageAgain } from "../attention/correctedUrgent";
import {
  findRoom,
  hasNode,
  isDirect,
  nodeTime,
  placeName,
  type Message,
  type OutboxEntry,
  type State,
} from "../model/state";
import { findMessage, insert, remove, replace } from "../model/mergeMessages";
import { followUp, needsUpload, TRANSIENT_ERRORS } from "../model/outboxEntry";
import type { UpdateContext } from "../model/updateContext";
import { withMentions } from "../people/fullNames";
import { endEditOfDeleted } from "../model/drafts";
import { convertEmojiNames, waitsForEmojiNames } from "./emojiConversion";
import { subscribe } from "../model/subscriptions";
import { addUnreplicated } from "./unreplicated";
import { waitingEntries } from "./waiting";

export { TRANSIENT_ERRORS };

/** Milliseconds to wait before retrying after a temporary error, if the error does not specify a delay. */
export const RETRY_WAIT_MS = 1000;

/** The node refuses a reminder in the past, so one that has waited too long in the outbox is set this far ahead. */
const OVERDUE_REMINDER_US = 30e6;

export function addToOutbox(
  context: UpdateContext,
  room: string,
  nonce: string,
  body: OutboxEntry["body"],
): void {
  const state = context.state;
  if (!state.me) return;
  if ("text" in body) body.text = withMentions(state, body.text);
  if (body.kind === "edit") offerToPageAgain(state, room, body.id, body.text);
  const entry: OutboxEntry = {
    nonce,
    uid: state.me.uid,
    tab: state.tab,
    room,
    made: context.now,
    body,
    problem: null,
    sentAt: null,
    notBefore: 0,
  };
  convertEmojiNames(context, entry);
  state.outbox.push(entry);
  saveEntry(context, entry);
  if (body.kind === "send") showUnsent(state, entry);
  flushOutbox(context);
}

/**
 * Sends the oldest entry of each room, unless that entry is in flight or waits for a retry. If the server has removed
 * the user from the chat, all entries fail, so that the web app does not send them unexpectedly when the user is
 * readmitted.
 */
export function flushOutbox(context: UpdateContext): void {
  const state = context.state;
  const { phase, endReason } = state.connection;
  if (phase === "ended") {
    const waiting = state.outbox.find((entry) => entry.tab === state.tab && entry.problem === null);
    // Refuses only one entry here, because `onEntryRefused` calls this function again for the next one.
    if (waiting)
      onEntryRefused(context, waiting.nonce, { type: "error", code: "forbidden", message: endReason });
  }
  for (const entry of state.outbox)
    if (entry.awaitsEmojiNames && entry.tab === state.tab) checkEmojiWait(context, entry);
  if (phase !== "up") return;
  const busyRooms = new Set<string>();
  for (const entry of state.outbox) {
    if (entry.tab !== state.tab) continue;
    // An acknowledgement stops pages, so it waits for no message. It needs no joined room either.
    const isOfRoom = entry.body.kind !== "acknowledge";
    if (entry.problem !== null || (isOfRoom && busyRooms.has(entry.room))) continue;
    if (isOfRoom) busyRooms.add(entry.room);
    if (entry.sentAt !== null || entry.notBefore > context.now || needsUpload(entry, context.now)) continue;
    if (entry.awaitsEmojiNames) continue;
    const room = findRoom(state, entry.room);
    if (isOfRoom && !isDirect(entry.room) && !room?.joined) {
      failEntry(context, entry, "You have left this room.");
      continue;
    }
    if (isOfRoom) subscribe(context, entry.room);
    entry.sentAt = context.now;
    if (entry.body.kind === "remind")
      entry.body.at = Math.round(Math.max(entry.body.at, nodeTime(state) + OVERDUE_REMINDER_US));
    const { body } = entry;
    if (body.kind === "edit" && body.original !== undefined && entry.made < context.now)
      sendUnlessOutdated(context, entry.nonce, body.id);
    else sendEntry(context, entry);
  }
}

function sendEntry(context: UpdateContext, entry: OutboxEntry): void {
  const newestTs = findRoom(context.state, entry.room)?.history.newestTs ?? 0;
  context.request(toFrame(entry, newestTs), { kind: "outbox_entry", nonce: entry.nonce });
}

/** Another device may have edited the message while this edit waited. The edit then returns to the composer. */
function sendUnlessOutdated(context: UpdateContext, nonce: string, id: string): void {
  context.ask({ type: "linked_message", id }, (answer, context) => {
    const { state } = context;
    const entry = findOutboxEntry(state, nonce);
    if (entry?.body.kind !== "edit") return;
    if (!answer || (answer.type === "error" && TRANSIENT_ERRORS.has(answer.code)))
      return postpone(context, entry);
    const present = answer.type === "linked_message" ? answer.message.text?.trim() : undefined;
    const expected = [entry.body.original, entry.body.text];
    if (!present || expected.some((text) => text?.trim() === present)) return sendEntry(context, entry);
    const lastEdit = waitingEntries(state, id).findLast(({ body }) => body.kind === "edit");
    if (lastEdit !== entry) return dropEntry(context, nonce);
    // The composer holds only one edit.
    if (findRoom(state, entry.room)?.draft.editing) return postpone(context, entry);
    const message = `Your edit in ${placeName(state, entry.room)} was not saved, because the message was edited elsewhere meanwhile.`;
    onEntryRefused(context, nonce, { type: "error", code: "forbidden", message });
  });
}

function postpone(context: UpdateContext, entry: OutboxEntry, waitMs = RETRY_WAIT_MS): void {
  entry.sentAt = null;
  entry.notBefore = context.now + waitMs;
}

/** Ends an entry's wait if the table has come, or is too late. From then on, every attempt sends the same text. */
function checkEmojiWait(context: UpdateContext, entry: OutboxEntry): void {
  const { state } = context;
  const { body } = entry;
  const { convert } = state.emojiNames;
  // Without a connection, the wait delays nothing.
  if (waitsForEmojiNames(context, entry) || (!convert && state.connection.phase !== "up")) return;
  delete entry.awaitsEmojiNames;
  if (convert && "text" in body) {
    body.text = convert(body.text);
    updateUnsent(state, entry, { text: body.text });
  }
  saveEntry(context, entry);
}

/** `convert` is null if the table has failed to load. The next draft with a name tries again. */
export function onEmojiNamesLoaded(context: UpdateContext, convert: ((text: string) => string) | null): void {
  context.state.emojiNames = { convert, isLoading: false, hasFailed: convert === null };
  flushOutbox(context);
}

export function acknowledgeUrgent(
  context: UpdateContext,
  page: Pick<UrgentMessage, "room" | "id" | "deferred_at">,
  nonce: string,
): void {
  acknowledgeAll(context, [page], nonce);
}

export function acknowledgeAll(
  context: UpdateContext,
  pages: Pick<UrgentMessage, "room" | "id" | "deferred_at">[],
  nonce: string,
): void {
  for (const [at, { room, id, deferred_at: deferredAt }] of pages.entries())
    addToOutbox(context, room, at === 0 ? nonce : `${nonce}-${at}`, { kind: "acknowledge", id, deferredAt });
  if (!hasNode(context.state))
    context.showToast("Your acknowledgement will be sent when the connection is back.");
}

function toFrame(entry: OutboxEntry, newestTs: number): ClientFrame {
  const base = { room: entry.room, nonce: entry.nonce, ...(newestTs > 0 ? { after: newestTs } : {}) };
  const body = entry.body;
  switch (body.kind) {
    case "send":
      return { type: "send", ...base, text: body.text, ...(body.replyTo ? { reply_to: body.replyTo } : {}) };
    case "remind":
      return { type: "save", id: body.id, remind_at: body.at };
    case "urgent":
    case "broadcast_reply":
      return { type: body.kind, id: body.id };
    case "acknowledge":
      return { type: "acknowledge", id: body.id, deferred_at: body.deferredAt ?? 0 };
    case "edit":
      return { type: "edit", ...base, id: body.id, text: body.text };
    case "delete":
      return { type: "delete", ...base, id: body.id };
    case "react":
      return { type: "react", ...base, id: body.id, emoji: body.emoji, on: body.on };
  }
}

/** Resends an entry that got no answer in time, because the web bridge may have lost its connection to the chat node. */
export function onEntryUnanswered({ state }: UpdateContext, nonce: string): void {
  const entry = findOutboxEntry(state, nonce);
  if (entry) entry.sentAt = null;
}

export function findOutboxEntry(state: State, nonce: string): OutboxEntry | undefined {
  return state.outbox.find((entry) => entry.nonce === nonce);
}

/** Removes an outbox entry after the server has stored it, and sends the next entry. `id` is that of a new message. */
export function confirmEntry(context: UpdateContext, nonce: string, id?: string): void {
  const entry = findOutboxEntry(context.state, nonce);
  const room = entry && findRoom(context.state, entry.room);
  const frame = entry && toFrame(entry, 0);
  if (id && frame?.type === "send") addUnreplicated(context, id, frame);
  // Another tab may have seen the message arrive first, and added the same entry.
  const next = `${nonce}u`;
  const body = entry && id ? followUp(entry, id) : null;
  if (entry && body && !findOutboxEntry(context.state, next)) addToOutbox(context, entry.room, next, body);
  const { replacing } = context.state.attention;
  if (entry && replacing && nonce === `${replacing.nonce}u`)
    context.request({ type: "urgent", id: replacing.id, on: false }, { kind: "other" });
  if (entry?.body.kind === "acknowledge") onAcknowledged(context, entry.body.id);
  // Clears the composer's warning, which may still say that the user is muted. The server has just accepted an entry,
  // so the user can write again.
  if (room && room.note?.tone === "warn") room.note = null;
  dropEntry(context, nonce);
}

function dropEntry(context: UpdateContext, nonce: string): void {
  if (!removeEntry(context.state, nonce)) return;
  context.addEffect({ type: "delete_outbox_entry", nonce });
  flushOutbox(context);
}

/** Removes an entry from the outbox, and returns whether it was there. */
export function removeEntry(state: State, nonce: string): boolean {
  const index = state.outbox.findIndex((entry) => entry.nonce === nonce);
  if (index >= 0) state.outbox.splice(index, 1);
  return index >= 0;
}

export function onEntryRefused(context: UpdateContext, nonce: string, error: Frame<"error">): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (!entry) return;
  if (TRANSIENT_ERRORS.has(error.code)) return postpone(context, entry, error.retry_after_ms);
  const isMuted = error.code === "forbidden" && error.retry_after_ms !== undefined;
  const message = isMuted
    ? `You are silenced until ${momentText(context.now + (error.retry_after_ms ?? 0), context.now)}: you can read, but not write.`
    : error.message;
  const { body } = entry;
  const room = findRoom(context.state, entry.room);
  if (body.kind === "broadcast_reply")
    context.showToast(`The reply is only in its thread. ${message}`, "warn");
  else if (body.kind === "remind") context.showToast(`Your note has no reminder. ${message}`, "warn");
  else if (body.kind === "urgent") {
    context.state.attention.notUrgent = body.id;
    const text = `The message was sent, but is not urgent. ${message}`;
    if (room?.name === context.state.current && !context.state.isRoomCovered)
      room.note = { text, tone: "warn" };
    else context.showToast(text, "warn");
  } else if (room && isMuted) room.note = { text: message, tone: "warn" };
  else if (body.kind !== "send") context.showToast(message, "warn");
  if (body.kind === "send") failEntry(context, entry, message);
  else {
    // Puts the text of a refused edit back into the composer, because it would otherwise be lost.
    if (body.kind === "edit" && room && room.draft.editing === null)
      room.draft = {
        text: body.text,
        replyTo: null,
        editing: body.id,
        original: body.original,
        textBeforeEdit: room.draft.text,
      };
    if (body.kind === "edit" && room?.draft.editing === body.id && error.code === "no_such_message")
      endEditOfDeleted(context, room);
    dropEntry(context, nonce);
  }
  flushOutbox(context);
}

export function failEntry(context: UpdateContext, entry: OutboxEntry, problem: string): void {
  setEntryProblem(context, entry, problem);
  saveEntry(context, entry);
}

/** Sets or clears the reason why an entry could not be sent, and updates the message in the timeline. */
export function setEntryProblem(context: UpdateContext, entry: OutboxEntry, problem: string | null): void {
  entry.problem = problem;
  entry.sentAt = null;
  updateUnsent(context.state, entry, {
    status: problem === null ? "pending" : "failed",
    problem,
    uid: entry.uid,
  });
}

export function retryEntry(context: UpdateContext, nonce: string): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (!entry || !context.state.me) return;
  entry.notBefore = 0;
  // The links to files contain the author's uid, so another user has to upload them again.
  if (entry.uid !== context.state.me.uid && "uploadedAt" in entry.body) entry.body.uploadedAt = 0;
  entry.uid = context.state.me.uid;
  entry.tab = context.state.tab;
  setEntryProblem(context, entry, null);
  saveEntry(context, entry);
  flushOutbox(context);
}

export function discardEntry(context: UpdateContext, nonce: string): void {
  hideUnsent(context.state, nonce);
  dropEntry(context, nonce);
}

/**
 * Marks the outbox entries of this browser's previous user as failed. Otherwise the web app would send them under the
 * new user's name without asking.
 */
export function failOthersEntries(context: UpdateContext): void {
  const { outbox, me } = context.state;
  for (const entry of outbox) {
    if (entry.uid !== me?.uid && entry.problem === null)
      // The failure is not saved to the browser's storage, because the tab that created the entry may still be signed
      // in as the previous user, and can send the entry.
      setEntryProblem(context, entry, `Not sent: you were here under another name.`);
  }
}

/** Returns the user's messages in a room that are still in the outbox. */
export function unsentMessages(state: State, room: string): Message[] {
  return state.outbox
    .filter((entry) => entry.room === room && entry.body.kind === "send")
    .map((entry) => toUnsentMessage(state, entry));
}

/** Shows an unsent message at the end of its room. */
export function showUnsent(state: State, entry: OutboxEntry): void {
  const room = findRoom(state, entry.room);
  if (room) insert(room, toUnsentMessage(state, entry));
}

/** Removes the message of an outbox entry from its room. */
export function hideUnsent(state: State, nonce: string): void {
  const entry = findOutboxEntry(state, nonce);
  const room = entry && findRoom(state, entry.room);
  const message = room && findMessage(room, nonce);
  if (room && message) remove(room, message);
}

function toUnsentMessage(state: State, entry: OutboxEntry): Message {
  return {
    kind: "message",
    id: entry.nonce,
    nonce: entry.nonce,
    from: state.me?.name ?? state.name ?? "",
    uid: entry.uid,
    ts: entry.made * 1000,
    origin: "",
    text: entry.body.kind === "send" ? entry.body.text : "",
    replyTo: entry.body.kind === "send" ? entry.body.replyTo : null,
    edited: null,
    deleted: false,
    reactions: {},
    late: false,
    status: entry.problem === null ? "pending" : "failed",
    problem: entry.problem,
  };
}

function updateUnsent(state: State, entry: OutboxEntry, change: Partial<Message>): void {
  const room = findRoom(state, entry.room);
  // Until the server has assigned an id to the message, the nonce serves as the id.
  const message = room && findMessage(room, entry.nonce);
  if (room && message && message.status !== "sent") replace(room, message, { ...message, ...change });
}

/** Saves a deep copy of the entry in the browser's storage. Later changes of the state do not affect the copy. */
export function saveEntry(context: UpdateContext, entry: OutboxEntry): void {
  context.addEffect({ type: "save_outbox_entry", entry: JSON.parse(JSON.stringify(entry)) as OutboxEntry });
}
