/** Reads the list of rooms to its end, if it may be too long for one answer. */
import type { Frame } from "../../protocol/frames";
import { ROOMS_WHOLE_BELOW } from "../../protocol/limits";
import type { PendingRequest } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { onRooms } from "./rooms";

export function onRoomList(context: UpdateContext, { rooms }: Frame<"rooms">): void {
  if (rooms.length < ROOMS_WHOLE_BELOW) return onRooms(context, rooms);
  context.request({ type: "list_rooms" }, { kind: "rooms", pages: { cut: rooms, soFar: [] } });
}

/** Handles a page of the list, or the refusal of an older node that has no pages. */
export function onRoomsPage(
  context: UpdateContext,
  frame: Frame<"rooms_page" | "error">,
  request: PendingRequest | undefined,
): void {
  if (request?.kind !== "rooms" || !request.pages) return;
  const { cut, soFar } = request.pages;
  if (frame.type === "error") return onRooms(context, cut);
  const pages = { cut, soFar: [...soFar, ...frame.rooms] };
  if (frame.next === undefined) return onRooms(context, pages.soFar);
  context.request({ type: "list_rooms", after: frame.next }, { kind: "rooms", pages });
}
