/** Forwards the words of a message. The caller attaches its files, which are not in the state. */
import { splitLinks } from "../../text/fileLinks";
import { forwardedText } from "../../text/forwarded";
import { changeDraft, focusComposer } from "../messages/composer";
import { currentRoom, type Message } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { openRoom } from "../rooms/rooms";
import { showProblem } from "./sending";

/** Opens a room, and adds the message to its draft. Returns false if that cannot be done. */
export function forwardWords(context: UpdateContext, message: Message, place: string): boolean {
  const words = splitLinks(message.id, message.text).text.trimEnd();
  openRoom(context, place);
  const room = currentRoom(context.state);
  if (room?.name !== place) return false;
  if (room.draft.editing !== null) {
    showProblem(context, room, "Not forwarded: save or cancel your edit first.");
    return false;
  }
  const lines = [room.draft.text, forwardedText(message.from, words)];
  changeDraft(context, lines.filter((line) => line !== "").join("\n"));
  focusComposer(context, room, false);
  return true;
}
