/**
 * Drafts: the unsent texts in the composers of rooms and threads.
 *
 * `state.drafts` mirrors the browser's storage. It has a composer's text under its `draftKey`. A second entry has the
 * composer's mode, if there is one: the edit in progress, or "Also send to". A third has the names of the attached files.
 */
import type { Draft } from "./room";
import { draftKey, type State, type Room } from "./state";
import type { UpdateContext } from "./updateContext";

const MODE_SUFFIX = " mode";
export const FILES_SUFFIX = " files";

export function saveDraft(context: UpdateContext, room: string, typed: string): void {
  // The browser must not save a password after `/password`, or a topic and its token after `/notify ntfy`.
  const text = /^\s*\/(passw(or)?d|notify\s+ntfy)/i.test(typed) ? "" : typed;
  context.state.drafts.set(room, text);
  context.addEffect({ type: "save_draft", room, text });
}

/** Call this after a change of a draft that has or had a mode. Any other call would remove the mode of another tab. */
export function saveMode(context: UpdateContext, room: Room): void {
  const { editing, text, original, links, isBroadcast } = room.draft;
  let mode = "";
  if (editing !== null) mode = JSON.stringify({ editing, text, original, links });
  else if (isBroadcast && text !== "") mode = JSON.stringify({ isBroadcast });
  saveDraft(context, draftKey(room) + MODE_SUFFIX, mode);
}

export function hasMode({ editing, isBroadcast }: Draft): boolean {
  return editing !== null || isBroadcast === true;
}

/** Returns the draft that the browser has saved for the composer of a room or a thread. */
export function savedDraft({ drafts }: State, room: Room): Draft {
  const text = drafts.get(draftKey(room)) ?? "";
  const mode = parseMode(drafts.get(draftKey(room) + MODE_SUFFIX));
  return { text, replyTo: null, editing: null, textBeforeEdit: mode.editing ? text : "", ...mode };
}

function parseMode(saved = ""): Partial<Draft> {
  try {
    return { ...(JSON.parse(saved) as Partial<Draft>) };
  } catch {
    return {};
  }
}

/**
 * Notes what another tab has saved. A tab that has only restored an edit follows its changes and its end, so that it
 * does not send an outdated text.
 */
export function noteSavedDraft(state: State, key: string, saved: string): void {
  const room = state.rooms.find(({ name, typedAt }) => name + MODE_SUFFIX === key && typedAt === 0);
  const editing = room?.draft.editing;
  const isShared = editing && editing === parseMode(state.drafts.get(key)).editing;
  state.drafts.set(key, saved);
  if (room && isShared && (parseMode(saved).editing ?? editing) === editing)
    room.draft = savedDraft(state, room);
}

/** Returns the keys of the saved texts of a room and its threads. */
export function textKeys({ drafts }: State, room: string): string[] {
  const isText = (key: string) => !key.endsWith(MODE_SUFFIX) && !key.endsWith(FILES_SUFFIX);
  return [...drafts.keys()].filter((key) => key.split(" ")[0] === room && isText(key));
}

/** Deletes all that is saved for the composers of a room and its threads. */
export function deleteDrafts(context: UpdateContext, room: string): void {
  for (const key of new Set([room, ...context.state.drafts.keys()]))
    if (key.split(" ")[0] === room) saveDraft(context, key, "");
}

/** Turns the edit of a message that no longer exists into an ordinary draft. */
export function endEditOfDeleted(context: UpdateContext, room: Room): void {
  const text = [room.draft.textBeforeEdit, room.draft.text].filter((part) => part !== "").join("\n");
  room.draft = { text, replyTo: null, editing: null, textBeforeEdit: "" };
  room.note = { text: "This message was deleted. You can send your text as a new message.", tone: "warn" };
  saveDraft(context, draftKey(room), text);
  saveMode(context, room);
}

/** Returns whether the room or one of its threads has a draft that no visible composer shows. */
export function showsDraftMark(state: State, { name, draft }: Room): boolean {
  const text = draft.editing === null ? draft.text : draft.textBeforeEdit;
  // The view marks the files that this tab still has.
  const hasLostFiles = ![state.tab, ""].includes(state.drafts.get(name + FILES_SUFFIX)?.split("/")[0] ?? "");
  if (name !== state.current && (text.trim() !== "" || hasLostFiles)) return true;
  const openThread = name === state.current && state.thread && draftKey(state.thread);
  return textKeys(state, name).some(
    (key) => key !== name && key !== openThread && state.drafts.get(key)?.trim(),
  );
}
