/** Tells which messages mention the user, by the node's rules. */
import type { WireMessage } from "../../protocol/frames";
import { IGNORED_MAX } from "../../protocol/limits";
import { addressesName, mentionsName } from "../../text/plainText";
import {
  findRoom,
  foldsRepliesIn,
  isConversation,
  mentionCount,
  ownNames,
  type ListName,
  type Room,
  type State,
} from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/**
 * These words mention everybody in a room. `@here` means only people online, which a user who gets it live always is.
 */
export const GROUP_MENTIONS = ["@here", "@room", "@channel", "@all", "@everyone"];

/** Returns the number of unread mentions, direct messages and replies in followed threads. None counts twice. */
export function unseenCount(state: State, isCounted: (room: Room) => boolean = () => true): number {
  const inRooms = state.rooms
    .filter(isCounted)
    .reduce((sum, room) => sum + Math.max(0, mentionCount(room) - room.counting.mentionsInThreads), 0);
  return inRooms + unreadReplies(state, isCounted);
}

export function unreadReplies(state: State, isCounted: (room: Room) => boolean = () => true): number {
  return state.attention.unreadThreads.all.reduce((sum, thread) => {
    const room = findRoom(state, thread.room);
    return room && !isCounted(room) ? sum : sum + thread.unread;
  }, 0);
}

/** Returns whether a message is a reply that does not count for its room. */
export function isLeftToThread(state: State, room: Room, { id, text, reply_to }: WireMessage): boolean {
  return (
    reply_to !== undefined &&
    foldsRepliesIn(state, room) &&
    !room.threads.broadcasts[id] &&
    !notifiesUser(state, text)
  );
}

/** Returns the user's groups, each with its `@`. */
export function ownGroups({ attention, me }: State): string[] {
  return attention.groups
    .filter(({ members }) => members.some(({ uid }) => uid === me?.uid))
    .map(({ name }) => `@${name}`);
}

/**
 * Returns whether a message replies to the user, or has one of the user's names, groups or keywords, or mentions the
 * whole room.
 */
export function notifiesUser(state: State, text = "", replyTo?: string | null): boolean {
  if (state.me && replyTo?.startsWith(`${state.me.uid}.`)) return true;
  const names = ownNames(state);
  const signed = text.includes("@")
    ? [...names.map((name) => `@${name}`), ...ownGroups(state), ...GROUP_MENTIONS]
    : [];
  return (
    names.some((name) => (state.attention.bareNames ? mentionsName : addressesName)(text, name)) ||
    [...signed, ...state.lists.keywords].some((word) => mentionsName(text, word))
  );
}

/** Returns whether an edit may begin or end a mention of the user. `former` is absent if the message is not loaded. */
export function mayChangeMention(
  state: State,
  room: Room,
  former: string | undefined,
  text: string,
): boolean {
  if (isConversation(room)) return false;
  if (former === undefined) return room.mentions > 0 || notifiesUser(state, text);
  // In a message from before the user's membership, a name counts only with its `@`.
  const names = ownNames(state).flatMap((name) => [name, `@${name}`]);
  const words = [...names, ...state.lists.keywords, ...ownGroups(state), ...GROUP_MENTIONS];
  return (
    notifiesUser(state, former) !== notifiesUser(state, text) ||
    words.some((word) => mentionsName(former, word) !== mentionsName(text, word))
  );
}

export function isMention(state: State, room: Room, message: WireMessage): boolean {
  if (isConversation(room) || notifiesUser(state, message.text)) return true;
  return !foldsRepliesIn(state, room) && state.attention.replies.includes(message.id);
}

/** Matches a uid or a name that the node can read. It refuses a whole request for one that it cannot. */
const USER = /^=?[\p{L}\p{N}][\p{L}\p{N}\p{M}_.-]{0,31}$/u;

/** Returns the keywords and the ignored people as the fields of `unread` and `mentions`. */
export function countingFields({ lists }: State): { words?: string[]; ignore?: string[] } {
  const ignore = lists.ignored.flatMap((entry) => entry.split(" ")).filter((user) => USER.test(user));
  return {
    ...(lists.keywords.length > 0 ? { words: [...lists.keywords] } : {}),
    ...(ignore.length > 0 ? { ignore: ignore.slice(0, IGNORED_MAX) } : {}),
  };
}

/** Updates a list in this tab and saves it for the next visit and for other tabs. */
export function saveList(context: UpdateContext, key: ListName, names: string[]): void {
  context.state.lists[key] = names;
  context.addEffect({ type: "save_value", key, value: JSON.stringify(names) });
}
