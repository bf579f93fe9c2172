/** Removes empty rooms, for menus and commands. The server checks that the room is empty; a toast shows the result. */
import type { ServerFrame } from "../../protocol/frames";
import { leaveRoom } from "./rooms";
import type { UpdateContext } from "../model/updateContext";
import { NO_CONNECTION, OUTCOME_UNKNOWN } from "../model/noAnswer";
import { showFailure } from "../model/failures";

/** Asks the server to remove a room. Returns the message to show to the user if there is no connection. */
export function requestRoomRemoval(context: UpdateContext, room: string): string | null {
  if (context.state.connection.phase !== "up") return NO_CONNECTION;
  context.request(
    { type: "remove_room", room },
    { kind: "callback", onAnswer: (answer, context) => onAnswer(context, room, answer) },
  );
  return null;
}

function onAnswer(context: UpdateContext, room: string, answer: ServerFrame | null): void {
  if (answer?.type === "ok") {
    context.showToast(`#${room} is removed.`);
    leaveRoom(context, room);
  } else showFailure(context, answer?.type === "error" ? answer.message : OUTCOME_UNKNOWN);
}
