/** Mutes rooms and ignores people, for menus and slash commands. */
import { sanitizeLine } from "../../text/sanitize";
import { isIgnored, clearMentions, mentionsUser, saveList } from "../attention/mentions";
import { leaveRoom } from "./rooms";
import { isDirect, unseenMentions, titleOf, type TimelineItem, type Room, type State } from "../model/state";
import { findMessage } from "../model/mergeMessages";
import type { UpdateContext } from "../model/updateContext";

/** Mutes a room, so that only mentions count as unread, or unmutes it. Returns the message to show to the user. */
export function toggleMute(context: UpdateContext, room: Room): string {
  const isMuted = toggleListed(context, "muted", room.name);
  const name = sanitizeLine(titleOf(room));
  return isMuted ? `Only mentions count in ${name} now.` : `Everything counts in ${name} again.`;
}

/** Hides everything that a person writes, or shows it again. Returns the message to show to the user. */
export function toggleIgnore(context: UpdateContext, name: string): string {
  const { state } = context;
  const ignored = toggleListed(context, "ignored", name.toLowerCase());
  if (!ignored) return `${sanitizeLine(name)} is not ignored any more.`;
  for (const room of [...state.rooms]) {
    room.typing = room.typing.filter((typist) => !isIgnored(state, typist.name));
    if (isDirect(room.name) && isIgnored(state, room.formerName ?? room.name.slice(1)))
      leaveRoom(context, room.name);
    else subtractIgnored(state, room);
  }
  recheckMentions(context);
  return `Messages of ${sanitizeLine(name)} are hidden. /ignore ${sanitizeLine(name)} shows them again.`;
}

/**
 * Removes false entries from the unseen mentions: messages from ignored people, and messages that contain the user's
 * name only inside another word. The second kind occurs because the module for whole-word matching loads lazily; until
 * it has loaded, the page matches names as substrings.
 */
export function recheckMentions(context: UpdateContext): void {
  const { state } = context;
  for (const room of state.rooms) {
    const wrong = unseenMentions(state, room.name).filter((id) => {
      const message = findMessage(room, id);
      if (!message) return false;
      return isIgnored(state, message.from) || !mentionsUser(state, message.text);
    });
    if (wrong.length > 0) clearMentions(context, room.name, wrong);
  }
}

/** Subtracts the messages of ignored people from the room's unread count. */
function subtractIgnored(state: State, room: Room): void {
  const first = room.firstUnread === null ? -1 : room.timeline.indexOf(room.firstUnread);
  if (first < 0) return;
  const isFromOthers = (item: TimelineItem) => item.kind === "message" && item.uid !== state.me?.uid;
  const unread = room.timeline.slice(first, room.timeline.length).filter(isFromOthers);
  const remaining = unread.filter((item) => item.kind === "message" && !isIgnored(state, item.from));
  room.unread = Math.max(0, room.unread - (unread.length - remaining.length));
  room.firstUnread = remaining[0]?.id ?? null;
}

function toggleListed(context: UpdateContext, key: "muted" | "ignored", name: string): boolean {
  const names = context.state.lists[key];
  const wasListed = names.includes(name);
  saveList(context, key, wasListed ? names.filter((other) => other !== name) : [...names, name]);
  return !wasListed;
}
