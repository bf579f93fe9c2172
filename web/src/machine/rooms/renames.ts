/** Follows a person through a new name: in lists of people, in reactions and in conversations. */
import { replace } from "../model/mergeMessages";
import { findRoom, isDirect, type Message, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { joinRoom } from "./joining";
import { renameRoom } from "./roomNotices";

export function followRename(context: UpdateContext, uid: string, from: string, to: string): void {
  const { state } = context;
  const person = state.directory.byUid(uid);
  if (person) state.directory = state.directory.updated([{ ...person, name: to }]);
  for (const room of state.thread ? [...state.rooms, state.thread] : state.rooms) {
    const user = room.users.byUid(uid);
    if (user) room.users = room.users.updated([{ ...user, name: to }], []);
    for (const listed of [...room.members, ...room.people, ...room.typing])
      if (listed.uid === uid) listed.name = to;
    renameInReactions(room, from, to);
  }
  const conversation = uid === state.me?.uid ? undefined : findRoom(state, `@${from}`);
  const other = findRoom(state, `@${to}`);
  if (conversation && isWith(conversation, uid) && (!other || isWith(other, uid)))
    moveConversation(context, conversation.name, `@${to}`);
}

export function moveConversation(context: UpdateContext, from: string, to: string): void {
  renameRoom(context, from, to);
  const room = findRoom(context.state, to);
  if (room) joinRoom(context, room);
}

function isWith({ name, people, timeline }: Room, uid: string): boolean {
  return (
    isDirect(name) &&
    (people[0]?.uid === uid || timeline.some((item) => item.kind === "message" && item.uid === uid))
  );
}

function renameInReactions(room: Room, from: string, to: string): void {
  const reacted = room.timeline.filter(
    (item): item is Message =>
      item.kind === "message" && Object.values(item.reactions).some((names) => names.includes(from)),
  );
  for (const message of reacted) {
    const reactions = Object.entries(message.reactions).map(([emoji, names]) => [
      emoji,
      names.map((name) => (name === from ? to : name)),
    ]);
    replace(room, message, { ...message, reactions: Object.fromEntries(reactions) });
  }
}
