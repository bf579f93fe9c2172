/** Drafts: the unsent texts in the composers of rooms and threads. */
import { draftKey, type State, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

export function saveDraft(context: UpdateContext, room: string, typed: string): void {
  // The browser must not save a password that the user types after the command `/password`.
  const text = /^\s*\/passw(or)?d/i.test(typed) ? "" : typed;
  context.state.drafts.set(room, text);
  context.addEffect({ type: "save_draft", room, text });
}

/** Turns the edit of a message that no longer exists into an ordinary draft. */
export function endEditOfDeleted(context: UpdateContext, room: Room): void {
  const text = [room.draft.textBeforeEdit, room.draft.text].filter((part) => part !== "").join("\n");
  room.draft = { text, replyTo: null, editing: null, textBeforeEdit: "" };
  room.note = { text: "This message was deleted. You can send your text as a new message.", tone: "warn" };
  saveDraft(context, draftKey(room), text);
}

/**
 * Returns whether the room list shows a draft indicator beside the room. The current room needs no indicator, because
 * its draft is visible in the composer.
 */
export function showsDraftMark({ current }: State, { name, draft }: Room): boolean {
  const text = draft.editing === null ? draft.text : draft.textBeforeEdit;
  return name !== current && text.trim() !== "";
}
