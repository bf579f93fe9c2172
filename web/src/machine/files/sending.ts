/** Sends a draft whose files are uploaded, and renews the links of a message that has waited in the outbox. */
import { countScalars } from "../../text/countScalars";
import { attachmentsOf, messageOfLink, splitLinks } from "../../text/fileLinks";
import { takeDraft } from "../messages/composer";
import {
  addToOutbox,
  failEntry,
  findOutboxEntry,
  flushOutbox,
  hideUnsent,
  saveEntry,
  showUnsent,
} from "../messages/outbox";
import { UPLOAD_FRESH_MS } from "../model/outboxEntry";
import { draftKey, findRoom, wholeText, type OutboxEntry, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** After this time without its message, a node may have removed an upload. The node itself waits a day longer. */
const UPLOAD_KEPT_MS = 6 * UPLOAD_FRESH_MS;

export interface MessageWithFiles {
  /** The nonce for which the files were uploaded. */
  nonce: string;
  text: string;
  links: string[];
  /** When the oldest file was uploaded, in milliseconds. */
  uploadedAt: number;
}

/** Returns the room or thread as the state has it. A thread that was closed meanwhile is not in the state. */
export function findComposer(state: State, room: Room): Room | undefined {
  if (room.threadId === null) return findRoom(state, room.name);
  return state.thread && draftKey(state.thread) === draftKey(room) ? state.thread : undefined;
}

/** Shows a problem above a composer, or in a toast if the user has gone elsewhere. */
export function showProblem(context: UpdateContext, room: Room, text: string): void {
  const composer = findComposer(context.state, room);
  if (composer && composer.name === context.state.current) composer.note = { text, tone: "warn" };
  else context.showToast(text, "warn");
}

/** Empties the draft and sends the message. A text that does not fit beside the links goes first, by itself. */
export function sendWithFiles(context: UpdateContext, room: Room, message: MessageWithFiles): void {
  const { nonce, text, links, uploadedAt } = message;
  const composer = findComposer(context.state, room) ?? { ...room, reading: { ...room.reading } };
  composer.note = null;
  const broadcast = composer.draft.isBroadcast && { isBroadcast: true };
  const replyTo = takeDraft(context, composer);
  const fits = countScalars(wholeText(message)) <= context.state.limits.text;
  // The shorter nonce sorts first, which keeps the order after a reload.
  if (!fits)
    addToOutbox(context, room.name, nonce.slice(0, -1), { kind: "send", text, replyTo, ...broadcast });
  addToOutbox(context, room.name, nonce, {
    kind: "send",
    text: wholeText({ text: fits ? text : "", links }),
    replyTo: fits || room.threadId !== null ? replyTo : null,
    uploadedAt,
    ...broadcast,
  });
}

/** Sends a waiting message with the links of its new upload. */
export function onUploadedAgain(context: UpdateContext, nonce: string, links: string[]): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (entry?.body.kind !== "send") return;
  entry.body.uploadedAt = context.now;
  replaceLinks(context, entry, links);
  flushOutbox(context);
}

/** Sends a waiting message as it is, because the node needs no upload for it. */
export function skipUpload(context: UpdateContext, nonce: string): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (entry?.body.kind !== "send") return;
  entry.body.uploadedAt = context.now;
  flushOutbox(context);
}

export function onUploadRefused(context: UpdateContext, nonce: string, problem: string): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (entry) failEntry(context, entry, problem);
}

/** Handles a waiting message whose files the browser no longer has. It is sent only if the node still has them. */
export function onFilesLost(context: UpdateContext, nonce: string): void {
  const entry = findOutboxEntry(context.state, nonce);
  if (entry?.body.kind !== "send") return;
  const { text, uploadedAt = 0 } = entry.body;
  if (context.now - uploadedAt < UPLOAD_KEPT_MS) return skipUpload(context, nonce);
  const names = attachmentsOf(messageOfLink(text), text).map(({ name }) => name);
  delete entry.body.uploadedAt;
  replaceLinks(context, entry, []);
  failEntry(context, entry, `This browser no longer has ${names.join(", ")}. Retry sends only the text.`);
}

function replaceLinks(context: UpdateContext, entry: OutboxEntry, links: string[]): void {
  if (entry.body.kind !== "send") return;
  const { text } = splitLinks(messageOfLink(entry.body.text), entry.body.text);
  entry.body.text = wholeText({ text, links });
  hideUnsent(context.state, entry.nonce);
  showUnsent(context.state, entry);
  saveEntry(context, entry);
}
