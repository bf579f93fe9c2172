/** Follows rooms to new names, and closes archived ones. */
import type { RoomState } from "../../protocol/generated";
import { explainNames } from "../model/roomStates";
import { saveJoined } from "../model/savedRooms";
import { findRoom } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { sendReadMarker } from "../attention/unread";
import { followRoom, moveDrafts } from "./roomNotices";
import { removeRoom } from "./rooms";

export function onRoomState(context: UpdateContext, { room, former, archived }: RoomState): void {
  const { state } = context;
  const names = [room, ...former];
  explainNames(state, names, room);
  const others = state.roomStates.archived.filter((name) => !names.includes(name));
  state.roomStates.archived = archived ? [...others, room] : others;
  state.otherRooms = state.otherRooms.filter(({ name }) => !(archived ? names : former).includes(name));
  // An answer that is on its way may still list the room.
  if (archived) state.counts.membershipsFrom = state.nextRequestId;
  for (const name of former)
    if (findRoom(state, name)) followRoom(context, name, room);
    else moveDrafts(context, name, room);
  saveJoined(context);
}

/**
 * Closes the archived rooms that the user does not look at. Their drafts stay saved, and a room with other unsent text
 * stays open. It waits for the counts, which tell of a room that was brought back: a `leave` would end the membership there.
 */
export function closeArchivedRooms(context: UpdateContext): void {
  const { state } = context;
  if (state.connection.phase !== "up" || state.counts.isAsking || state.counts.stale.length > 0) return;
  for (const name of state.roomStates.archived) {
    const room = findRoom(state, name);
    if (!room || name === state.current || room.draft.editing !== null) continue;
    if (state.outbox.some((entry) => entry.room === name)) continue;
    sendReadMarker(context, room);
    context.request({ type: "leave", room: name }, { kind: "other" });
    removeRoom(context, name);
  }
}
