/**
 * Jumps to any message of a room, such as a search result or the message that a reply quotes.
 *
 * If the target is not loaded, the page requests it together with the messages before it. The response replaces the
 * loaded messages.
 */
import type { Frame } from "../../protocol/frames";
import { PAGE_MESSAGES } from "../../protocol/limits";
import { clearMentions } from "../attention/mentions";
import { requestNewer, applyDeferred, showAround } from "../messages/history";
import { openRoom } from "./rooms";
import { findRoom, type PendingRequest, type Room } from "../model/state";
import { findMessage } from "../model/mergeMessages";
import { dropRequests, type UpdateContext } from "../model/updateContext";

const MESSAGE_GONE = "This message cannot be found any more.";

type AroundRequest = Extract<PendingRequest, { kind: "around" }>;

export function jumpToMessage(context: UpdateContext, name: string, id: string): void {
  if (name !== context.state.current) openRoom(context, name);
  const room = findRoom(context.state, name);
  if (!room) return;
  if (findMessage(room, id)) {
    // Opening the room may have requested its newest messages. Drops that request, because the response would replace
    // the loaded messages, including the target of the jump.
    dropRequests(
      context.state,
      (request) => request.kind === "history" && request.room === name && request.mode === "newest",
    );
    return setJump(room, id);
  }
  if (context.state.connection.phase !== "up")
    return context.showToast("There is no connection to fetch this message over.", "warn");
  dropRequests(context.state, (request) => request.kind === "around" && request.room === room.name);
  context.request(
    { type: "history", room: room.name, id, limit: PAGE_MESSAGES },
    { kind: "around", room: room.name, id },
  );
}

/** Ends the jump, after the view has scrolled to the message or could not show it. */
export function finishJump(context: UpdateContext, name: string): void {
  const room = findRoom(context.state, name);
  if (room) room.jumpTarget = null;
}

function setJump(room: Room, id: string): void {
  room.following = false;
  room.jumpTarget = id;
}

export function onAround(context: UpdateContext, frame: Frame<"history">, request: AroundRequest): void {
  const room = findRoom(context.state, request.room);
  if (!room) return;
  const { id } = request;
  if (findMessage(room, id)) setJump(room, id);
  else if (frame.messages.some((message) => message.id === id)) {
    dropRequests(
      context.state,
      (other) => other.kind === "history" && other.room === room.name && other.mode !== "missed",
    );
    showAround(context, room, frame.messages);
    setJump(room, id);
    requestNewer(context, room);
  } else context.showToast("This node is too old to go to a message.", "warn");
  applyDeferred(context, room);
}

export function onAroundRefused(context: UpdateContext, error: Frame<"error">, request: AroundRequest): void {
  const isGone = error.code === "no_such_message";
  context.showToast(isGone ? MESSAGE_GONE : error.message, "warn");
  // The missing message may be in the list of unseen mentions. If it stayed there, the button that jumps to unseen
  // mentions would never disappear.
  if (isGone) clearMentions(context, request.room, [request.id]);
  const room = findRoom(context.state, request.room);
  if (room) applyDeferred(context, room);
}
