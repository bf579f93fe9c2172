/**
 * Keeps this tab in sync with the browser's other tabs. When one tab saves a change in the shared local storage, the
 * other tabs apply it too. This covers rooms, drafts, settings, the user and the outbox.
 */
import type { Action } from "../model/actionTypes";
import { joinInTurn } from "../rooms/joining";
import { endConnection, reconnect } from "./connection";
import {
  flushOutbox,
  hideUnsent,
  removeEntry,
  saveEntry,
  showUnsent,
  setEntryProblem,
} from "../messages/outbox";
import { noteSavedDraft } from "../model/drafts";
import { removeRoom } from "../rooms/rooms";
import { isOtherUser, resetUser } from "./session";
import type { Room } from "../model/room";
import { ALL_ROOMS, findOrAddRoom, findRoom, newSignInForm, recount, type OutboxEntry } from "../model/state";
import { TAB_CHECK_EVERY_MS, DRAFT_SYNC_PAUSE_MS, OUTBOX_ADOPT_AFTER_MS } from "../../protocol/limits";
import type { UpdateContext } from "../model/updateContext";
import { namesToSave, saveJoined } from "../model/savedRooms";
import { isArchived, presentName } from "../model/roomStates";

/** How many of a room's newest messages `isRecentlyShown` searches for a message that another tab has sent. */
const RECENT_MESSAGES = 200;

export type TabChange = Extract<Action, { type: "tab_changed" }>["change"];

export function onTabChange(context: UpdateContext, change: TabChange): void {
  const { state } = context;
  switch (change.kind) {
    case "theme":
      state.theme = change.theme;
      return;
    case "sound":
      state.sound = change.on;
      return;
    case "fold":
      state.foldsReplies = change.on;
      recount(state, ALL_ROOMS);
      return;
    case "offline":
      state.offline.isWanted = change.on;
      return;
    case "notify":
      state.notify = change.notify;
      return;
    case "list":
      state.lists[change.key] = change.names;
      if (change.key === "ignored" || change.key === "keywords") recount(state, ALL_ROOMS);
      return;
    case "active_tab":
      state.activeTab = change.tab;
      return;
    case "signed_in":
      return onSignedIn(context, change);
    case "signed_out":
      return onSignedOut(context);
    case "rooms":
      return onRoomsChanged(context, change.rooms);
    case "room_left":
      return removeRoom(context, change.room);
    case "draft":
      return onDraftChanged(context, change);
    case "outbox_entry":
      return onOutboxEntry(context, change.entry);
    case "outbox_entry_removed":
      return onOutboxEntryRemoved(context, change.nonce, change.failed);
  }
}

/** Signs this tab in as the user who has just signed in in another tab, unless a different user is signed in here. */
function onSignedIn(
  context: UpdateContext,
  { name, uid, token }: Extract<TabChange, { kind: "signed_in" }>,
): void {
  const { state } = context;
  if (state.me !== null) {
    if (state.me.uid === uid) state.token = token;
    return;
  }
  if (isOtherUser(state, uid)) resetUser(state);
  // The session tells it. If a guest counted as a member, the web app would take the server for an empty one.
  if (uid !== state.formerUid) state.isMember = false;
  state.name = name;
  state.token = token;
  state.me = { name, uid };
  state.signInForm = newSignInForm(name);
  reconnect(context);
}

function onSignedOut(context: UpdateContext): void {
  if (context.state.me === null && context.state.keptSignIn === null) return;
  if (context.state.connection.phase === "up") context.send({ type: "quit" });
  endConnection(context, "");
  resetUser(context.state);
}

function onRoomsChanged(context: UpdateContext, saved: string[]): void {
  const { state } = context;
  if (state.me === null) return;
  // A tab without a connection does not know that a room was renamed or archived.
  const names = saved.map((name) => presentName(state, name));
  const added: Room[] = [];
  for (const name of names) {
    if (findRoom(state, name)?.joined || isArchived(state, name)) continue;
    const room = findOrAddRoom(state, name);
    room.joined = true;
    state.otherRooms = state.otherRooms.filter((other) => other.name !== name);
    added.push(room);
  }
  if (state.connection.phase === "up") joinInTurn(context, added);
  // If two tabs join different rooms at the same moment, each saves a list without the other's room. So this tab saves
  // a list with both.
  if (namesToSave(state).some((name) => !names.includes(name))) saveJoined(context);
}

/** Copies another tab's draft into this tab, unless the user is typing in this tab. */
function onDraftChanged(
  context: UpdateContext,
  { room: name, text }: Extract<TabChange, { kind: "draft" }>,
): void {
  noteSavedDraft(context.state, name, text);
  const room = findRoom(context.state, name);
  if (!room || context.now - room.typedAt < DRAFT_SYNC_PAUSE_MS) return;
  if (room.draft.editing !== null) room.draft.textBeforeEdit = text;
  else room.draft.text = text;
}

/** Handles an outbox entry that another tab has added, failed to send, or taken over from a closed tab. */
function onOutboxEntry(context: UpdateContext, received: OutboxEntry): void {
  const { state } = context;
  const known = state.outbox.find((entry) => entry.nonce === received.nonce);
  if (!known) {
    if (received.uid !== state.me?.uid) return;
    const added: OutboxEntry = { ...received, sentAt: null, notBefore: 0 };
    state.outbox.push(added);
    if (added.body.kind !== "send") return;
    const room = findRoom(state, added.room);
    // Avoids showing the message twice: the server may have delivered it before the other tab's entry arrived.
    if (room && !isRecentlyShown(room, added)) showUnsent(state, added);
    // The other tab has sent this text, so it is no longer a draft, even if the user typed it here.
    const typed = room?.draft.text ?? "";
    const isSameText = [typed, state.emojiNames.convert?.(typed)].includes(added.body.text);
    if (room?.draft.editing === null && isSameText) room.draft.text = "";
    return;
  }
  // Keeps the local copy of an entry that this tab is sending itself, because that copy is the newer one.
  if (known.tab === state.tab && received.tab === state.tab) return;
  known.tab = received.tab;
  known.uid = received.uid;
  setEntryProblem(context, known, received.problem);
}

/** Returns whether the room already shows the message of this outbox entry, among its newest messages. */
function isRecentlyShown({ timeline }: Room, { uid, nonce }: OutboxEntry): boolean {
  for (let at = timeline.length - 1; at >= Math.max(0, timeline.length - RECENT_MESSAGES); at--) {
    const item = timeline.at(at);
    if (item?.kind === "message" && item.nonce === nonce && item.uid === uid) return true;
  }
  return false;
}

/**
 * Removes an outbox entry that another tab has sent or discarded. If `failed` is true, the message was never sent, so
 * it also disappears from the timeline. Otherwise it stays visible, because the server delivers it to this tab too.
 */
function onOutboxEntryRemoved(context: UpdateContext, nonce: string, failed: boolean): void {
  if (failed) hideUnsent(context.state, nonce);
  if (removeEntry(context.state, nonce)) flushOutbox(context);
}

/**
 * Takes over and sends the outbox entries of closed tabs. `tabs` lists the ids of the open tabs. If the browser cannot
 * list tabs, `tabs` is null, and this tab takes over all entries that are `OUTBOX_ADOPT_AFTER_MS` old. Two tabs may
 * then send the same entry, but the server recognizes the nonce and stores the entry only once.
 */
export function adoptOrphanedEntries(context: UpdateContext, tabs: string[] | null): void {
  const { state } = context;
  const graceMs = tabs === null ? OUTBOX_ADOPT_AFTER_MS : 0;
  const isClosed = (tab: string): boolean => tab !== state.tab && !tabs?.includes(tab);
  for (const entry of state.outbox) {
    if (!isClosed(entry.tab) || context.now - entry.made < graceMs) continue;
    entry.tab = state.tab;
    saveEntry(context, entry);
  }
  if (tabs !== null && state.activeTab !== null && isClosed(state.activeTab)) claimActiveTab(context);
  flushOutbox(context);
}

export function tickTabs(context: UpdateContext): void {
  const { state } = context;
  if (context.now - state.tabsCheckedAt < TAB_CHECK_EVERY_MS) return;
  const isOtherTabActive = state.activeTab !== null && state.activeTab !== state.tab;
  if (!isOtherTabActive && !state.outbox.some((entry) => entry.tab !== state.tab)) return;
  state.tabsCheckedAt = context.now;
  context.addEffect({ type: "list_tabs" });
}

/** Makes this tab the one that plays sounds and shows notifications, because the user has just used it. */
export function claimActiveTab(context: UpdateContext): void {
  const { state } = context;
  if (state.activeTab === state.tab) return;
  state.activeTab = state.tab;
  context.addEffect({ type: "save_value", key: "used", value: state.tab });
}
