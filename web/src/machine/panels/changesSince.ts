/** Reads the stream of changes. Only code that the web app loads on demand needs this. */
import {
  applyListChange,
  type ChangePosition,
  type ListChange,
  type ListedMessage,
} from "../model/listChanges";

export function changesSince(position: ChangePosition): ListChange[] {
  const changes = [];
  for (let { next } = position; next; next = next.position.next) changes.push(next.change);
  return changes;
}

/**
 * Applies the changes since a request to a message of its answer, which the node may have read before them. Returns
 * false if the message must no longer be shown.
 */
export function catchUp(message: ListedMessage, askedAt: ChangePosition): boolean {
  return changesSince(askedAt).every((change) => applyListChange(message, change));
}
