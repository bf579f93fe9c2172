/** Asks for the list of rooms, and reads it to its end. */
import type { Frame, RoomInfo } from "../../protocol/frames";
import { RETRY_WAIT_MS, TRANSIENT_ERRORS } from "../messages/outbox";
import type { PendingRequest } from "../model/state";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { onRooms } from "./rooms";

/** Asks for the list if it is due. A hidden tab waits until it is shown, unless it opens rooms by the list. */
export function requestDueRooms(context: UpdateContext): void {
  const { state, now } = context;
  if (state.roomsDueAt === null || now < state.roomsDueAt || state.connection.phase !== "up") return;
  const isNeeded = state.visible || state.needsConversations || !state.hasRoomList;
  if (!isNeeded || !state.counts.hasAnswer || hasPendingRequest(state, ({ kind }) => kind === "rooms"))
    return;
  state.roomsDueAt = null;
  state.roomsRequestedAt = now;
  requestPage(context, []);
}

function requestPage(context: UpdateContext, soFar: RoomInfo[], after?: string): void {
  context.request(
    { type: "browse_rooms", counts: "none", bounded: true, ...(after === undefined ? {} : { after }) },
    { kind: "rooms", soFar },
  );
}

/** Handles a page of the list, or its refusal. */
export function onRoomsPage(
  context: UpdateContext,
  frame: Frame<"rooms_page" | "error">,
  request: PendingRequest | undefined,
): void {
  if (request?.kind !== "rooms") return;
  if (frame.type === "error") {
    if (TRANSIENT_ERRORS.has(frame.code)) context.state.roomsDueAt = context.now + RETRY_WAIT_MS;
    return;
  }
  // The new list lacks the rooms that were found by a typed name.
  Object.assign(context.state.onDemand, { lacksRooms: frame.partial === true, askedFor: "" });
  const rooms = [...request.soFar, ...frame.rooms];
  if (frame.next === undefined) onRooms(context, rooms);
  else requestPage(context, rooms, frame.next);
}
