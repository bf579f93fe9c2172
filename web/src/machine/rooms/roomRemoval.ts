/** Removes empty rooms, for menus and commands. The server checks that the room is empty; a toast shows the result. */
import type { ServerFrame } from "../../protocol/frames";
import { leaveRoom } from "./rooms";
import type { UpdateContext } from "../model/updateContext";

/** Asks the server to remove a room. Returns the message to show to the user if there is no connection. */
export function requestRoomRemoval(context: UpdateContext, room: string): string | null {
  if (context.state.connection.phase !== "up") return "There is no connection at the moment.";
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
  } else if (answer?.type === "error") context.showToast(answer.message, "warn");
  else context.showToast(`There was no answer: #${room} may still be there.`, "warn");
}
