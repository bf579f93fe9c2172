/** Handles the frames that report that the user has joined a room on another device, or is no longer in a room. */
import type { Frame } from "../../protocol/frames";
import { deleteDrafts, saveDraft, textKeys } from "../model/drafts";
import { isIgnored } from "../attention/ignoring";
import { saveList } from "../attention/mentions";
import { removeFromLists } from "../messages/liveLists";
import { saveEntry } from "../messages/outbox";
import { joinRoom } from "./joining";
import { showFirstOwnRoom, closeRoom, onRoom } from "./rooms";
import { findMessage } from "../model/mergeMessages";
import {
  DEFAULT_ROOM,
  isExternal,
  findOrAddRoom,
  findRoom,
  isDirect,
  isPrivate,
  recount,
  signedName,
  type Room,
} from "../model/state";
import { dropLost } from "../model/offlineCopy";
import { dropRequests, type UpdateContext } from "../model/updateContext";
import { saveRooms } from "../model/savedRooms";
import { forgetTextsIn } from "../model/attention";

/**
 * Adds a room to the list and loads it, after the user has joined it on another device. The user stays in the current
 * room.
 */
export function openInBackground(context: UpdateContext, name: string): void {
  if (isDirect(name) && isIgnored(context.state, name.slice(1))) return;
  const { counts } = context.state;
  if (isPrivate(name) && !findRoom(context.state, name)) counts.unnamed.push(name);
  const room = findOrAddRoom(context.state, name);
  // The web app may have joined the room already, because another tab has told it about the room.
  if (!room.joined) joinRoom(context, room);
  context.state.otherRooms = context.state.otherRooms.filter((other) => other.name !== name);
  recount(context.state, name);
  saveRooms(context);
}

export function onMemberChanged(
  context: UpdateContext,
  { room: name, user, member }: Frame<"member_changed">,
): void {
  const room = findRoom(context.state, name);
  if (room?.openMembers)
    room.openMembers = room.openMembers.updated(member ? [user] : [], member ? [] : [user.uid]);
  if (user.uid === context.state.me?.uid && !member) followLeave(context, name);
}

/** Closes a room that the user has left on another device, unless they have just joined it or are writing in it here. */
export function followLeave(context: UpdateContext, name: string): void {
  const room = findRoom(context.state, name);
  if (!room?.joined || room.asksMembership || room.draft.text !== "") return;
  if (context.state.outbox.some((entry) => entry.room === name)) return;
  context.request({ type: "leave", room: name }, { kind: "other" });
  closeRoom(context, name);
}

export function onExpelled(context: UpdateContext, { room: name, now }: Frame<"expelled">): void {
  if (now === undefined) {
    // A restored node expels people from the rooms that it lacks before it says why.
    const { copy, lost } = context.state.offline;
    if (copy.syncedIn !== context.state.sessionCount && !lost.isProvisional) copy.setAside(name);
    // The frame does not say why: the room may be private now, or the user may have become an external member.
    return loseRoom(context, name, `You are not in ${signedName(name)} any more.`);
  }
  // The web app may have moved to the new name already.
  if (findRoom(context.state, name)) followRoom(context, name, now);
}

/** Moves to a room's new name, and says so. */
export function followRoom(context: UpdateContext, from: string, to: string): void {
  renameRoom(context, from, to);
  context.showToast(
    isPrivate(from) === isPrivate(to)
      ? `${signedName(from)} is named ${signedName(to)} now.`
      : `#${from} is private now, and called ${to}.`,
  );
  const room = findRoom(context.state, to);
  if (room) joinRoom(context, room);
}

/**
 * Handles the refusal of a `join`. The web app asks for the lobby by itself, so an external member hears nothing of
 * that.
 */
export function onNoSuchRoom(context: UpdateContext, name: string): void {
  const { state } = context;
  state.offline.copy.setAside(name);
  const wasShown = name === state.current;
  const room = findRoom(state, name);
  // The user may be typing, and the rest of the text must not go to another room.
  const wasInUse = room?.phase === "open" || Boolean(room?.draft.text);
  const wasChosen = room?.asksMembership === true && name !== DEFAULT_ROOM && isExternal(state);
  const isUnasked = name === DEFAULT_ROOM && !wasInUse && !(wasShown && isExternal(state));
  loseRoom(context, name, `You are not in ${signedName(name)}.`, isUnasked);
  state.roomStates.needsFirst ||= wasShown && !wasInUse && !isPrivate(name) && !wasChosen;
  showFirstOwnRoom(context);
}

/**
 * Removes a room to which the user has lost access, with all its data, and shows `why` in a toast. The user's unsent
 * texts for the room move to a list from which the user can copy them. With `isQuiet`, only such texts cause the toast.
 */
export function loseRoom(context: UpdateContext, name: string, why: string, isQuiet = false): void {
  const { state } = context;
  const unsent = state.outbox.filter((entry) => entry.room === name);
  const texts = unsent.flatMap(({ body }) => ("text" in body ? body.text : []));
  texts.push(
    ...textKeys(state, name).map((key) => state.drafts.get(key) ?? ""),
    editedText(findRoom(state, name)),
  );
  const kept = texts.filter((text) => text.trim() !== "").map((text) => `${name} ${text}`);
  if (!isQuiet || kept.length > 0)
    context.showToast(kept.length > 0 ? `${why} What you had not sent there is kept.` : why, "warn");
  // The set removes duplicates, because another tab may have saved the same texts already.
  if (kept.length > 0) saveList(context, "unsent", [...new Set([...state.lists.unsent, ...kept])]);
  state.outbox = state.outbox.filter((entry) => entry.room !== name);
  for (const { nonce } of unsent) context.addEffect({ type: "delete_outbox_entry", nonce });
  removeFromLists(state, (room) => room === name);
  forgetTextsIn(state.attention, (room) => room === name);
  state.announcement = "";
  state.lossCount++;
  state.linked = {};
  // An attempt to open a room that a restore has lost must not delete the last copy of its messages.
  if (state.offline.copy.rooms.has(name)) dropLost(state.offline, ({ room }) => room === name);
  state.offline.copy.drop(name);
  deleteDrafts(context, name);
  // No other room opens by itself, because the text that the user is typing would go to that room.
  if (state.current === name) state.current = "";
  closeRoom(context, name);
}

/** Returns the new text of the message that the user is editing, or an empty string if the text is unchanged. */
function editedText(room: Room | undefined): string {
  const { editing = null, text = "" } = room?.draft ?? {};
  return room && editing !== null && findMessage(room, editing)?.text !== text ? text : "";
}

/**
 * Handles the `join` response for a room that was renamed while the user was offline. A room is renamed when an
 * administrator makes it private.
 */
export function onRenamedRoom(
  context: UpdateContext,
  from: string,
  frame: Frame<"room">,
  resumed: boolean,
): void {
  if (renameRoom(context, from, frame.room)) onRoom(context, frame, resumed);
}

/**
 * Renames the room `from` to `to`. The web app keeps the room's messages and the reader's position, and moves the
 * drafts and the unsent messages to the new name. It drops the room's pending requests, so the caller must
 * load the room or join it again.
 *
 * If the state already contains a room named `to`, only one of the two rooms is kept: the room `from` if its messages
 * are loaded, otherwise the room `to`. Returns whether the room `from` was kept.
 */
export function renameRoom(context: UpdateContext, from: string, to: string): boolean {
  const { state } = context;
  const room = findRoom(state, from);
  if (!room) return false;
  const stays = room.phase === "open" || !findRoom(state, to);
  const dropped = stays ? to : from;
  dropRequests(state, (request) => "room" in request && [from, dropped].includes(request.room));
  state.rooms = state.rooms.filter(({ name }) => name !== dropped);
  if (stays) room.name = to;
  if (state.current === from) state.current = to;
  if (state.thread?.name === from) state.thread.name = to;
  for (const entry of state.outbox) {
    if (entry.room !== from) continue;
    dropRequests(state, (request) => request.kind === "outbox_entry" && request.nonce === entry.nonce);
    entry.room = to;
    entry.sentAt = null;
    saveEntry(context, entry);
  }
  moveDrafts(context, from, to);
  const kept = findRoom(state, to);
  if (kept?.draft.editing === null) kept.draft.text = state.drafts.get(to) || kept.draft.text;
  // The node names the room's level by the new name now.
  if (state.alerts.stored.levels?.[from]) context.request({ type: "notify" }, { kind: "other" });
  for (const list of ["muted", "favourites"] as const)
    saveList(
      context,
      list,
      state.lists[list].map((name) => (name === from ? to : name)),
    );
  saveRooms(context);
  return stays;
}

/** Moves the drafts of a room and its threads to a new name, behind any that are there. */
export function moveDrafts(context: UpdateContext, from: string, to: string): void {
  const { drafts } = context.state;
  for (const [key, draft] of Array.from(drafts)) {
    if (draft === "" || key.split(" ")[0] !== from) continue;
    const moved = to + key.slice(from.length);
    const there = drafts.get(moved) ?? "";
    // Another tab may have moved this draft already.
    saveDraft(context, moved, draft.startsWith(there) ? draft : `${there}\n${draft}`);
    saveDraft(context, key, "");
  }
}
