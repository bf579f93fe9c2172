/** Asks for the list of rooms, and reads it to its end. */
import type { Frame, RoomInfo } from "../../protocol/frames";
import { RETRY_WAIT_MS, TRANSIENT_ERRORS } from "../messages/outbox";
import type { PendingRequest } from "../model/state";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { onRooms } from "./rooms";

/** A node may cut the answer to `rooms` when the estimate of its bytes reaches nearly the 1 MiB of a line. */
const WHOLE_BELOW_BYTES = 0.98 * 1024 * 1024;

/** Estimates as nodes of version 0.2.0 do. The estimate is never too low, so it covers newer nodes too. */
function mayBeCut(rooms: RoomInfo[]): boolean {
  const bytes = (texts: string[]) => new TextEncoder().encode(texts.join("")).length;
  const names = bytes(rooms.map(({ room, user = "" }) => room + user));
  return 170 * rooms.length + names + 6 * bytes(rooms.map(({ topic }) => topic)) >= WHOLE_BELOW_BYTES;
}

/** Asks for the list if it is due. A hidden tab waits until it is shown, unless it opens rooms by the list. */
export function requestDueRooms(context: UpdateContext): void {
  const { state, now } = context;
  const { source } = state.counts;
  if (state.roomsDueAt === null || now < state.roomsDueAt || state.connection.phase !== "up") return;
  const isNeeded = state.visible || source === "list" || state.needsConversations || !state.hasRoomList;
  if (!isNeeded || source === "unknown" || hasPendingRequest(state, ({ kind }) => kind === "rooms")) return;
  state.roomsDueAt = null;
  state.roomsRequestedAt = now;
  if (source === "list" || state.isListPolled) askOlderNode(context);
  else
    context.request(
      { type: "browse_rooms", counts: "none", bounded: true },
      { kind: "rooms", pages: { soFar: [] } },
    );
}

function askOlderNode(context: UpdateContext): void {
  context.state.isListPolled = true;
  context.request({ type: "rooms" }, { kind: "rooms" });
}

export function onRoomList(context: UpdateContext, { rooms }: Frame<"rooms">): void {
  if (!mayBeCut(rooms)) return onRooms(context, rooms);
  context.request({ type: "list_rooms" }, { kind: "rooms", pages: { cut: rooms, soFar: [] } });
}

/** Handles a page of the list, or its refusal. An older node has no pages. */
export function onRoomsPage(
  context: UpdateContext,
  frame: Frame<"rooms_page" | "error">,
  request: PendingRequest | undefined,
): void {
  if (request?.kind !== "rooms" || !request.pages) return;
  const { cut, soFar } = request.pages;
  if (frame.type === "error") {
    if (cut === undefined) {
      if (frame.code === "unknown_type") askOlderNode(context);
      else if (TRANSIENT_ERRORS.has(frame.code)) context.state.roomsDueAt = context.now + RETRY_WAIT_MS;
      return;
    }
    // The web app asks for the list again and again, so it keeps the one that it has, and warns only once.
    if (context.state.hasRoomList && frame.code !== "unknown_type") return;
    if (!context.state.hasRoomList) context.showToast("The list of rooms may be incomplete.", "warn");
    return onRooms(context, cut);
  }
  // The new list lacks the rooms that were found by a typed name.
  Object.assign(context.state.onDemand, { lacksRooms: frame.partial === true, askedFor: "" });
  const pages = { ...request.pages, soFar: [...soFar, ...frame.rooms] };
  if (frame.next === undefined) return onRooms(context, pages.soFar);
  const next =
    cut === undefined
      ? ({ type: "browse_rooms", counts: "none", bounded: true } as const)
      : ({ type: "list_rooms" } as const);
  context.request({ ...next, after: frame.next }, { kind: "rooms", pages });
}
