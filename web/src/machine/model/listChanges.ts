/**
 * The changes that concern messages which are shown outside their room: in search results, in the lists beside the
 * room, in previews of links and in the image viewer. `messages/liveLists.ts` publishes them, and the views read them
 * with `useListChanges`.
 */

/** A list's copy of a message. Some lists do not know its time. */
export interface ListedMessage {
  id: string;
  room: string;
  ts?: number;
  text?: string;
  edited?: number;
}

export type ListChange =
  | { kind: "edited"; id: string; text: string; edited: number }
  /** Messages were deleted or have expired, or the user may no longer read them. */
  | { kind: "removed"; covers: (message: ListedMessage) => boolean }
  /** Any message may have changed, and only the node can tell which. */
  | { kind: "unknown" };

/**
 * A position in the stream of changes. The state has only the last one, and positions link forwards. So a change, with
 * its text, stays in memory only while a reader holds an earlier position.
 */
export class ChangePosition {
  next?: { change: ListChange; position: ChangePosition };
}

/** Applies a change to a copy. Returns false if the message must no longer be shown. */
export function applyListChange(message: ListedMessage, change: ListChange): boolean {
  if (change.kind === "edited" && change.id === message.id && change.edited >= (message.edited ?? 0)) {
    message.text = change.text;
    message.edited = change.edited;
  }
  return change.kind !== "removed" || !change.covers(message);
}
