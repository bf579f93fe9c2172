/** Tells which rooms have a draft, that is, an unsent text in the composer. */
import type { State, Room } from "../model/state";

/**
 * Returns whether the room list shows a draft indicator beside the room. The current room needs no indicator, because
 * its draft is visible in the composer.
 */
export function showsDraftMark({ current }: State, { name, draft }: Room): boolean {
  const text = draft.editing === null ? draft.text : draft.textBeforeEdit;
  return name !== current && text.trim() !== "";
}
