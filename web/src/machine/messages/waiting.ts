/**
 * What waits in the outbox, as the views show it. A message is drawn as the node has stored it, plus the user's changes
 * that the node has not confirmed. A new message has its own row, with the status `pending`.
 */
import { PIN } from "../model/reactionSigns";
import { hasNode, type Message, type OutboxEntry, type State } from "../model/state";

/** A node usually confirms a change sooner. A line that came and went with each reaction would move the messages. */
export const OVERDUE_MS = 1500;

/** Returns the entries that change this message, the oldest first. */
export function waitingEntries({ outbox }: State, id: string): OutboxEntry[] {
  return outbox.filter(({ body, problem }) => body.kind !== "send" && body.id === id && problem === null);
}

/** Returns the text of the message's last waiting edit, if it has one. */
export function waitingText(state: State, id: string): string | undefined {
  return waitingEntries(state, id)
    .flatMap(({ body }) => (body.kind === "edit" ? body.text : []))
    .at(-1);
}

/** Returns whether the user has to wait for this entry. */
export function isOverdue(state: State, { made }: OutboxEntry): boolean {
  return !hasNode(state) || state.updatedAt - made >= OVERDUE_MS;
}

/** Returns the message with the text and the reactions that it will have when the outbox is empty. */
export function withWaiting(state: State, stored: Message): Message {
  const me = state.me?.name ?? "";
  if (stored.deleted) return stored;
  const text = waitingText(state, stored.id);
  let message = text === undefined ? stored : { ...stored, text };
  for (const { body } of waitingEntries(state, stored.id)) {
    if (body.kind !== "react") continue;
    const names = (message.reactions[body.emoji] ?? []).filter((name) => name !== me);
    if (body.on) names.push(me);
    message = { ...message, reactions: { ...message.reactions, [body.emoji]: names } };
  }
  return message;
}

/** Returns the words for each change of this message that the user has to wait for. */
export function overdueChanges(state: State, id: string): string[] {
  const overdue = waitingEntries(state, id).filter((entry) => isOverdue(state, entry));
  // Only the last of several changes to one reaction counts.
  const lastOfEach = new Map(
    overdue.map(({ body }) => [body.kind === "react" ? body.emoji : body.kind, body]),
  );
  return [...lastOfEach.values()].map(describe);
}

function describe(body: OutboxEntry["body"]): string {
  if (body.kind === "react")
    return `${body.on ? "" : "removing "}your ${body.emoji === PIN ? "pin" : `reaction ${body.emoji}`}`;
  return {
    send: "your message",
    edit: "your edit",
    delete: "the deletion",
    acknowledge: "your acknowledgement",
    urgent: "the page",
    broadcast_reply: "the copy for the room",
    remind: "your reminder",
  }[body.kind];
}
