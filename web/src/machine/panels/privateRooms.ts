/** Finishes the creation of a private room, after the server has answered the dialog's request. */
import type { Frame } from "../../protocol/frames";
import { saveDraft } from "../model/drafts";
import { requestPeople } from "../people/presence";
import { onRoom, openRoom } from "../rooms/rooms";
import { findOrAddRoom, findRoom } from "../model/state";
import { setOverlay } from "./ui";
import type { UpdateContext } from "../model/updateContext";

/**
 * Opens a private room that the server has just created, with `draft` in its composer. No `join` request is needed,
 * because the creator is already in the room.
 */
export function openCreatedRoom(context: UpdateContext, frame: Frame<"room">, draft = ""): void {
  const room = findOrAddRoom(context.state, frame.room);
  room.joined = true;
  room.isSubscribed = true;
  if (room.draft.text === "" && draft !== "") {
    room.draft.text = draft;
    saveDraft(context, room.name, draft);
  }
  onRoom(context, frame, false);
  openRoom(context, frame.room);
}

/** Closes the dialog that has created a room, and requests the list of the room's people. */
export function finishCreation(context: UpdateContext, name: string): void {
  setOverlay(context, { kind: "none" });
  // The focus would return to the button that has opened the dialog, and a typed space would open it again.
  context.addEffect({ type: "focus_composer" });
  const room = findRoom(context.state, name);
  if (room) requestPeople(context, room);
}
