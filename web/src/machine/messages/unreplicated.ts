/**
 * The user's messages that a server has stored, but may not have passed on.
 *
 * If that server is cut off, they are marked, so that they do not look delivered. As soon as the web app has a fit
 * server, it sends them again. They keep their nonces, so everybody sees them once, also when the first server is back.
 */
import { isCutOff } from "../../protocol/fitness";
import type { Frame } from "../../protocol/frames";
import { saveList } from "../attention/mentions";
import { findMessage } from "../model/mergeMessages";
import { TRANSIENT_ERRORS, type UnreplicatedMessage } from "../model/outboxEntry";
import type { MessageChange } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { subscribe } from "../model/subscriptions";

/** A server that still reports itself as fit this long after it has stored a message was not cut off at that time. */
const DOUBT_MS = 30_000;
/** Older messages arrive when their server reaches the others again. */
export const UNREPLICATED_MAX = 100;

export function addUnreplicated(
  context: UpdateContext,
  id: string,
  frame: UnreplicatedMessage["frame"],
): void {
  const { state, now } = context;
  const message = {
    id,
    frame,
    node: state.connection.node,
    storedAt: now,
    isMarked: false,
    isResending: false,
  };
  state.unreplicated = [...state.unreplicated, message].slice(-UNREPLICATED_MAX);
  markIfCutOff(context);
}

/** Two copies are not enough on the smaller side of a partition, whose messages are marked by then. */
export function onCopiesKnown(context: UpdateContext, { id, copies }: Frame<"sent">): void {
  if (copies >= 2 && !context.state.lists.unreplicated.includes(id)) forget(context, id);
}

/** A text that the user has deleted or replaced must not be sent again. */
export function changeUnreplicated(context: UpdateContext, id: string, change: MessageChange): void {
  const message = context.state.unreplicated.find((other) => other.id === id);
  if (change.deleted) forget(context, id);
  else if (message && change.text !== undefined) message.frame.text = change.text;
}

/** A marked message that arrives from a fit server has reached the others. */
export function onOwnMessageArrived(context: UpdateContext, id: string): void {
  const { connection, lists } = context.state;
  if (connection.fitness === "fit" && lists.unreplicated.includes(id)) forget(context, id);
}

/**
 * Takes over the marked messages from before a reload, when the web app has reached a fit server. One that is not
 * loaded needs no mark any more, because a fit server shows only messages that the others get too.
 */
export function adoptMarkedMessages(context: UpdateContext): void {
  const { state } = context;
  const orphans = state.lists.unreplicated.filter(
    (id) => !state.unreplicated.some((message) => message.id === id),
  );
  for (const id of orphans.reverse()) {
    const room = state.rooms.find((other) => findMessage(other, id));
    const message = room && findMessage(room, id);
    if (room && message && !message.deleted && message.uid === state.me?.uid) {
      const { nonce, text, replyTo } = message;
      const frame = {
        type: "send",
        room: room.name,
        nonce,
        text,
        ...(replyTo ? { reply_to: replyTo } : {}),
      } as const;
      state.unreplicated.unshift({ id, frame, node: "", storedAt: 0, isMarked: true, isResending: false });
    } else forget(context, id);
  }
}

export function tickUnreplicated(context: UpdateContext): void {
  const { state, now } = context;
  markIfCutOff(context);
  const [oldest] = state.unreplicated;
  if (!oldest || oldest.isResending || (state.connection.fitness ?? "fit") !== "fit") return;
  if (oldest.isMarked || oldest.node !== state.connection.node) resend(context, oldest);
  else if (now - oldest.storedAt > DOUBT_MS) forget(context, oldest.id);
}

function markIfCutOff(context: UpdateContext): void {
  const { connection, unreplicated, lists } = context.state;
  const unmarked = isCutOff(connection.fitness) ? unreplicated.filter(({ isMarked }) => !isMarked) : [];
  if (unmarked.length === 0) return;
  for (const message of unmarked) message.isMarked = true;
  const ids = [...lists.unreplicated, ...unmarked.map(({ id }) => id)];
  saveList(context, "unreplicated", ids.slice(-UNREPLICATED_MAX));
}

/** One message for each tick keeps the order, and leaves most of the rate limit to what the user writes now. */
function resend(context: UpdateContext, message: UnreplicatedMessage): void {
  const { id } = message;
  message.isResending = true;
  subscribe(context, message.frame.room);
  context.ask(message.frame, (answer, context) => {
    const { state } = context;
    for (const other of state.unreplicated) other.isResending = false;
    if (answer?.type === "sent" && !isCutOff(state.connection.fitness)) forget(context, id);
    // A refused message keeps its mark until it arrives from its first server.
    else if (answer?.type === "error" && !TRANSIENT_ERRORS.has(answer.code))
      state.unreplicated = state.unreplicated.filter((other) => other.id !== id);
  });
}

function forget(context: UpdateContext, id: string): void {
  const { state } = context;
  state.unreplicated = state.unreplicated.filter((message) => message.id !== id);
  const marks = state.lists.unreplicated.filter((other) => other !== id);
  if (marks.length < state.lists.unreplicated.length) saveList(context, "unreplicated", marks);
}
