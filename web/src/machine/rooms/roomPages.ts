/** Reads the list of rooms to its end, if it may be too long for one answer. */
import type { Frame, RoomInfo } from "../../protocol/frames";
import type { PendingRequest } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { onRooms } from "./rooms";

/** A node may cut the answer to `rooms` when the estimate of its bytes reaches nearly the 1 MiB of a line. */
const WHOLE_BELOW_BYTES = 0.98 * 1024 * 1024;

/** Estimates as nodes of version 0.2.0 do. The estimate is never too low, so it covers newer nodes too. */
function mayBeCut(rooms: RoomInfo[]): boolean {
  const bytes = (texts: string[]) => new TextEncoder().encode(texts.join("")).length;
  const names = bytes(rooms.map(({ room, user = "" }) => room + user));
  return 170 * rooms.length + names + 6 * bytes(rooms.map(({ topic }) => topic)) >= WHOLE_BELOW_BYTES;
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
    // The page asks for the list again and again, so it keeps the one that it has, and warns only once.
    if (context.state.hasRoomList && frame.code !== "unknown_type") return;
    if (!context.state.hasRoomList) context.showToast("The list of rooms may be incomplete.", "warn");
    return onRooms(context, cut);
  }
  const pages = { cut, soFar: [...soFar, ...frame.rooms] };
  if (frame.next === undefined) return onRooms(context, pages.soFar);
  context.request({ type: "list_rooms", after: frame.next }, { kind: "rooms", pages });
}
