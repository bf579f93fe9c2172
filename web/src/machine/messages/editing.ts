/** Puts a message of the user into the composer, to edit it. */
import { splitLinks } from "../../text/fileLinks";
import { findMessage } from "../model/mergeMessages";
import { composerRoom, type Message } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { focusComposer, isSentBy } from "./composer";
import { saveMode } from "../model/drafts";
import { withWaiting } from "./waiting";
import { isFolded } from "../attention/foldedReplies";

export function startEdit(context: UpdateContext, id: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  const message = room && findMessage(room, id);
  if (
    !room ||
    !message ||
    !isSentBy(message, context.state.me) ||
    message.deleted ||
    message.status !== "sent"
  )
    return;
  const { text, editing, textBeforeEdit } = room.draft;
  const original = withWaiting(context.state, message).text;
  const parts = splitLinks(id, original);
  room.draft = {
    ...(parts.links.length > 0 ? parts : { text: parts.text }),
    replyTo: null,
    editing: id,
    original,
    textBeforeEdit: editing === null ? text : textBeforeEdit,
  };
  // An edit is saved at its first change, unless it replaces another edit, which a reload must not bring back.
  if (editing !== null) saveMode(context, room);
  focusComposer(context, room, true);
}

/** Starts editing the user's last message that is not folded into a thread. The Up key in an empty composer does this. */
export function editLastMessage(context: UpdateContext, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  const last = room?.timeline.findLast(
    (item): item is Message =>
      item.kind === "message" &&
      isSentBy(item, context.state.me) &&
      !item.deleted &&
      item.status === "sent" &&
      !isFolded(context.state, room, item),
  );
  if (last) startEdit(context, last.id, inThread);
}

/** Removes a file from the message that is being edited. It is deleted when the user sends the edit. */
export function removeLink(context: UpdateContext, link: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room?.draft.links) return;
  room.draft.links = room.draft.links.filter((other) => other !== link);
  saveMode(context, room);
}
