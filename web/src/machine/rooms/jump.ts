/** Jumps to any message of any room, such as a search result or the message that a reply quotes. */
import type { Frame } from "../../protocol/frames";
import { markRead } from "../attention/unread";
import { requestNewer, applyDeferred, showAround } from "../messages/history";
import { jumpInRoom, setJump } from "../messages/jumpInRoom";
import { enterRoom } from "./rooms";
import { closePanel, findOrAddRoom, findRoom, type PendingRequest } from "../model/state";
import { findMessage } from "../model/mergeMessages";
import { dropRequests, type UpdateContext } from "../model/updateContext";
import { TRANSIENT_ERRORS } from "../messages/outbox";
import { readJumpTarget } from "../attention/reading";
import { endOpening, setJumped } from "../model/readState";

const MESSAGE_GONE = "This message cannot be found any more.";

type AroundRequest = Extract<PendingRequest, { kind: "around" }>;

export function jumpToMessage(context: UpdateContext, name: string, id: string): void {
  const room = findOrAddRoom(context.state, name);
  if (name !== context.state.current) enterRoom(context, room);
  if (context.state.isRoomCovered) closePanel(context.state);
  endOpening(room);
  room.reading.jumpOffset = null;
  context.state.jumpCount++;
  setJumped(room, true);
  jumpInRoom(context, room, id);
}

/** Opens the message of a link. Without a session, the link waits for the next one. */
export function openMessageLink(context: UpdateContext, id: string, show = jumpToMessage): void {
  const isUp = context.state.connection.phase === "up";
  context.state.linkedMessage = isUp ? null : id;
  if (!isUp) return;
  context.ask({ type: "locate", id }, (answer, context) => {
    if (answer?.type === "located") return show(context, answer.room, answer.id);
    const code = answer?.type === "error" ? answer.code : "unavailable";
    if (TRANSIENT_ERRORS.has(code))
      context.showToast("The server did not answer. Open the link again.", "warn");
    else context.showToast("This message does not exist, or you may not read it.", "warn");
  });
}

/** Ends the jump, after the view has scrolled to the message or could not show it. */
export function finishJump(context: UpdateContext, name: string): void {
  const room = findRoom(context.state, name);
  if (!room) return;
  if (room.reading.jumpTarget !== null && !room.reading.isQuietJump)
    readJumpTarget(context, room, room.reading.jumpTarget);
  room.reading.jumpTarget = null;
  room.reading.jumpOffset = null;
}

export function onAround(context: UpdateContext, frame: Frame<"history">, request: AroundRequest): void {
  const room = findRoom(context.state, request.room);
  if (!room) return;
  const { id, isQuiet } = request;
  endOpening(room);
  if (findMessage(room, id)) setJump(room, id, isQuiet);
  else if (frame.messages.some((message) => message.id === id)) {
    dropRequests(
      context.state,
      (other) => other.kind === "history" && other.room === room.name && other.mode !== "missed",
    );
    showAround(context, room, frame.messages);
    setJump(room, id, isQuiet);
    requestNewer(context, room);
  } else context.showToast(MESSAGE_GONE, "warn");
  applyDeferred(context, room);
}

export function onAroundRefused(context: UpdateContext, error: Frame<"error">, request: AroundRequest): void {
  const isGone = error.code === "no_such_message";
  if (!request.isQuiet || !isGone) context.showToast(isGone ? MESSAGE_GONE : error.message, "warn");
  const room = findRoom(context.state, request.room);
  if (!room) return;
  applyDeferred(context, room);
  if (!TRANSIENT_ERRORS.has(error.code)) endOpening(room);
  if (isGone) markRead(context, room);
}
