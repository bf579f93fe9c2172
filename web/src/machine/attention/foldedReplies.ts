/** Decides which replies a room shows only in their threads. */
import { findMessage } from "../model/mergeMessages";
import { URGENT_SIGN } from "../model/reactionSigns";
import { foldsRepliesIn, type Message, type Room, type State } from "../model/state";

export function isFolded(state: State, room: Room, message: Message): boolean {
  const { id, uid, replyTo, status, reactions } = message;
  if (replyTo === null || status === "failed" || !foldsRepliesIn(state, room)) return false;
  const beginsThread = !findMessage(room, replyTo) && room.threads.roots[id] === id;
  const isUrgent = (reactions[URGENT_SIGN]?.length ?? 0) > 0 || state.attention.urgent.byId(id) !== undefined;
  return !beginsThread && !isUrgent && !room.threads.broadcasts[id] && uid !== "alarms";
}
