/** Decides when the browser stores the offline copy, and when it deletes it. */
import { unloadRoom } from "../messages/history";
import { noLostMessages } from "../model/lostMessages";
import { COPY_LIMITS, expireLost, OfflineCopy, type StoredCopy } from "../model/offlineCopy";
import { hasNode, isActiveTab, nodeTime, type State } from "../model/state";
import { UpdateContext } from "../model/updateContext";
import { onExpired } from "../rooms/expiry";
import { copyPages, discardCopiedPages } from "./copiedPages";
import { tickPinnedFiles } from "./pinnedFiles";

const STORE_CHANGES_EVERY_MS = 5000;
/** Without changes, only the time of the last contact is stored. */
const STORE_CONTACT_EVERY_MS = 60_000;

/** Deletes the copy when its user is signed out or banned, or another user has signed in. */
export function followCopyOwner(context: UpdateContext): void {
  const { offline, connection, keptSignIn } = context.state;
  const { token, me } = keptSignIn ?? context.state;
  const uid = token === null || connection.phase === "ended" ? null : (me?.uid ?? null);
  if (offline.copy.uid === uid) return;
  if (offline.copy.uid !== null) {
    // Another tab may have stored it.
    offline.isAllowed = true;
    discardCopy(context);
  }
  offline.copy = Object.assign(new OfflineCopy(uid), { servedAt: context.now });
}

export function discardCopy(context: UpdateContext): void {
  const { offline, rooms } = context.state;
  if (offline.isAllowed) context.addEffect({ type: "store_copy", copy: null });
  offline.copy.rooms.clear();
  discardCopiedPages(context.state);
  offline.copy.files = {};
  offline.copy.fetching = null;
  offline.copy.dropped = [];
  offline.lost = noLostMessages();
  offline.copy.syncedIn = -1;
  offline.contactAt = 0;
  offline.isAllowed = false;
  for (const room of rooms) if (room.isCopy) unloadRoom(context, room);
}

/** Deletes the copy at the user's request. The next session loads a new one. */
export function deleteCopy(context: UpdateContext): void {
  const { state } = context;
  // Another tab may have stored it.
  state.offline.isAllowed = true;
  discardCopy(context);
  if (!hasNode(state)) for (const room of state.rooms) unloadRoom(context, room);
}

export function onCopyLoaded(context: UpdateContext, stored: StoredCopy): void {
  const { state, now } = context;
  const { offline } = state;
  const { copy } = offline;
  if (stored.uid !== copy.uid || !offline.isWanted || now - stored.contactAt > COPY_LIMITS.expiryMs)
    return context.addEffect({ type: "store_copy", copy: null });
  if (offline.contactAt > 0) return;
  for (const room of stored.rooms) copy.rooms.set(room.room, room);
  offline.lost = stored.lost ?? offline.lost;
  copy.since = stored.since;
  copy.files = stored.files ?? {};
  copy.pages = stored.pages ?? [];
  copy.directory = stored.directory;
  copy.expire(now * 1000);
  offline.contactAt = stored.contactAt;
  offline.isAllowed = true;
}

export function tickStoring(context: UpdateContext): void {
  const { state, now } = context;
  const { offline } = state;
  const { copy } = offline;
  if (offline.contactAt === 0) return;
  const isCurrent = hasNode(state) && copy.syncedIn === state.sessionCount;
  if (isCurrent) offline.contactAt = Math.max(offline.contactAt, state.connection.receivedAt);
  if (now - offline.contactAt > COPY_LIMITS.expiryMs) return discardCopy(context);
  expireLost(offline, nodeTime(state));
  copyPages(state);
  const expired = copy.expire(nodeTime(state));
  // With a connection, the node says when messages have expired.
  for (const notice of hasNode(state) ? [] : expired) {
    onExpired(context, notice);
    state.attention.savedChanges++;
  }
  tickPinnedFiles(context, isCurrent);
  if (offline.hasFailed && now - copy.storedAt < STORE_CONTACT_EVERY_MS) return;
  const waitMs = {
    nothing: isCurrent ? STORE_CONTACT_EVERY_MS : Infinity,
    addition: isCurrent ? STORE_CHANGES_EVERY_MS : 0,
    urgent: 0,
  }[copy.unstored];
  if (now - copy.storedAt >= waitMs && (isActiveTab(state) || copy.unstored === "urgent")) storeCopy(context);
}

function storeCopy(context: UpdateContext): void {
  const { copy, lost, contactAt, isWanted, isAllowed } = context.state.offline;
  if (context.state.directory.size > 0) copy.directory = context.state.directory;
  const { uid, since, directory } = copy;
  copy.unstored = "nothing";
  copy.storedAt = context.now;
  if (isWanted && isAllowed && uid !== null)
    context.addEffect({
      type: "store_copy",
      copy: {
        uid,
        since,
        directory,
        contactAt,
        rooms: [...copy.rooms.values()],
        files: copy.files,
        pages: copy.pages,
        lost: { ...lost, messages: lost.messages.map((message) => ({ ...message })) },
      },
    });
}

export function onCopyStored({ state }: UpdateContext, hasWorked: boolean): void {
  state.offline.hasFailed = !hasWorked;
}

export function onPersistenceDecided({ state }: UpdateContext, isGranted: boolean): void {
  state.offline.isEvictable = !isGranted;
}

export function setCopyWanted(context: UpdateContext, on: boolean): void {
  context.state.offline.isWanted = on;
  context.addEffect({ type: "save_value", key: "offline", value: on ? null : "off" });
  if (on) context.state.offline.copy.syncAt = 0;
  else context.addEffect({ type: "store_copy", copy: null });
}

export function describeStoring({ offline, isMember }: State): string {
  if (!isMember) return "This device stores no messages for guests. Set a password to read offline.";
  if (!offline.isWanted)
    return "This device stores no messages. After a reload during an outage, there is nothing to read.";
  if (offline.contactAt === 0 || (offline.isShown && offline.copy.syncAt === 0))
    return "This device has no offline copy yet.";
  if (!offline.isAllowed) return "The owner has turned offline copies off for the team.";
  if (offline.hasFailed)
    return "The offline copy cannot be stored, because the browser's storage is full or blocked.";
  const stores =
    "This device stores pinned, saved and recent messages, so that you can read them during an outage.";
  return offline.isEvictable
    ? `${stores} The browser may delete them when space is short; installing the web app usually prevents that.`
    : stores;
}
