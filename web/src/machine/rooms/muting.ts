/** Mutes rooms, makes them favourites, and ignores people, for menus and slash commands. */
import { sanitizeLine } from "../../text/sanitize";
import { ignoreEntry, ignoringEntries, isIgnored } from "../attention/ignoring";
import { toggleInList } from "../attention/preferences";
import { changeNotifySetting } from "../attention/notifySettings";
import { leaveRoom } from "./rooms";
import { isDirect, titleOf, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** Mutes a room, so that only mentions count as unread, or unmutes it. Returns the message to show to the user. */
export function toggleMute(context: UpdateContext, room: Room): string {
  const isMuted = toggleInList(context, "muted", room.name);
  const name = sanitizeLine(titleOf(room));
  return isMuted ? `Muted ${name}. Only mentions count there.` : `Unmuted ${name}.`;
}

/** Keeps a room at the top of the list, or ends that. Returns the message to show to the user. */
export function toggleFavourite(context: UpdateContext, room: Room): string {
  const name = sanitizeLine(titleOf(room));
  return toggleInList(context, "favourites", room.name)
    ? `${name} is a favourite now.`
    : `${name} is no longer a favourite.`;
}

/** Hides everything that a person writes, or shows it again. Returns the message to show to the user. */
export function toggleIgnore(
  context: UpdateContext,
  name: string,
  uid = context.state.directory.byName(name)?.uid,
): string {
  const { state } = context;
  const entries = ignoringEntries(state, name, uid);
  if (entries.length > 0) {
    changeNotifySetting(
      context,
      "ignored",
      state.lists.ignored.filter((entry) => !entries.includes(entry)),
    );
    return `${sanitizeLine(name)} is not ignored any more.`;
  }
  const entry = ignoreEntry(name, uid, !state.directory.isMember(uid ?? ""));
  changeNotifySetting(context, "ignored", [...state.lists.ignored, entry]);
  for (const room of [...state.rooms]) {
    room.typing = room.typing.filter((typist) => !isIgnored(state, typist.name, typist.uid));
    if (isDirect(room.name) && isIgnored(state, room.formerName ?? room.name.slice(1), room.people[0]?.uid))
      leaveRoom(context, room.name);
  }
  return `Messages of ${sanitizeLine(name)} are hidden. /ignore ${sanitizeLine(name)} shows them again.`;
}
