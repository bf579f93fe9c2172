/**
 * Keeps a list of the mentions that the user has not seen. Also tells which people the user ignores, and which messages
 * deserve an alert.
 */
import type { Frame, WireMessage } from "../../protocol/frames";
import { MENTIONS_MAX } from "../../protocol/limits";
import { mentionsName } from "../../text/mentionMatcher";
import { isDirect, ownNames, unseenMentions, type ListName, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/**
 * Returns whether the user ignores this name. The list holds names and not uids, because guests get a new uid when they
 * return.
 */
export function isIgnored({ lists }: State, name: string): boolean {
  return lists.ignored.length > 0 && lists.ignored.includes(name.toLowerCase());
}

/** Returns the number of unseen mentions and unread direct messages. */
export function unseenCount({ lists, rooms }: State): number {
  return rooms.reduce((sum, { name, unread }) => sum + (isDirect(name) ? unread : 0), lists.mentions.length);
}

/** Returns whether a text mentions the user, by the current name or the former one. */
export function mentionsUser(state: State, text = ""): boolean {
  return ownNames(state).some((name) => mentionsName(text, name));
}

/** Returns whether to alert the user to a message. In a muted room, only mentions cause an alert. */
export function shouldAlert(state: State, room: Room, { text }: WireMessage): boolean {
  return !state.lists.muted.includes(room.name) || mentionsUser(state, text);
}

/**
 * Adds a message to the unseen mentions if it mentions the user. The message stays in this list until the user
 * has had it in view; opening the room is not enough.
 */
export function addMention(context: UpdateContext, room: Room, message: WireMessage): void {
  const { lists } = context.state;
  const mentionKey = `${room.name} ${message.id}`;
  if (
    isDirect(room.name) ||
    !mentionsUser(context.state, message.text) ||
    lists.mentions.includes(mentionKey)
  )
    return;
  saveList(context, "mentions", [...lists.mentions.slice(1 - MENTIONS_MAX), mentionKey]);
}

/** Removes the messages in `ids` from the unseen mentions. If `ids` is omitted, removes all mentions of the room. */
export function clearMentions(
  context: UpdateContext,
  room: string,
  ids = unseenMentions(context.state, room),
): void {
  const { mentions } = context.state.lists;
  const remaining = mentions.filter((mentionKey) => !ids.some((id) => mentionKey === `${room} ${id}`));
  if (remaining.length < mentions.length) saveList(context, "mentions", remaining);
}

/**
 * Removes deleted messages from the unseen mentions. The page gets no live event for a deletion that happened while it
 * was disconnected, so it checks the messages that it loads.
 */
export function clearDeletedMentions(context: UpdateContext, frame: Frame<"room" | "history">): void {
  const deleted = [...frame.messages, ...(frame.updates ?? [])].filter((message) => message.deleted);
  const ids = deleted.map((message) => message.id);
  clearMentions(context, frame.room, ids);
}

/** Updates a list in this tab and saves it for the next visit and for other tabs. */
export function saveList(context: UpdateContext, key: ListName, names: string[]): void {
  context.state.lists[key] = names;
  context.addEffect({ type: "save_value", key, value: JSON.stringify(names) });
}
