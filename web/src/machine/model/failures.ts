/** Tells the user that an action has failed, and gives a slash command back so that they need not type it again. */
import { currentRoom, draftKey, type Room, type State } from "./state";
import type { TypedCommand } from "./room";
import type { UpdateContext } from "./updateContext";
import { saveDraft } from "./drafts";
import { CONNECTION_BACK, NO_CONNECTION } from "./noAnswer";

/** Shows the reason at the slash command that has caused the action, if its composer is free, and else in a toast. */
export function showFailure(context: UpdateContext, reason: string): void {
  const { command } = context;
  const composer = command && restoreCommand(context, command);
  // A command with several requests can fail for several reasons.
  const hasOtherReason = command?.hasFailed && composer?.note?.text !== reason;
  if (composer && !hasOtherReason) composer.note = { text: reason, tone: "warn" };
  else context.showToast(reason, "warn");
  if (command) command.hasFailed = true;
}

/** Puts a command back, and returns its composer. Does nothing if the user has gone on to another text or room. */
export function restoreCommand(context: UpdateContext, { key, draft }: TypedCommand): Room | undefined {
  const { state } = context;
  const composer = [currentRoom(state), state.thread].find((room) => room && draftKey(room) === key);
  if (composer?.draft.editing !== null || !["", draft.text].includes(composer.draft.text)) return undefined;
  composer.draft = { ...draft, replyTo: composer.draft.replyTo ?? draft.replyTo };
  saveDraft(context, key, draft.text);
  return composer;
}

/** Corrects the notes of the commands that have failed for lack of a connection. */
export function showConnectionBack({ rooms, thread }: State): void {
  for (const room of [...rooms, thread])
    if (room?.note?.text === NO_CONNECTION) room.note.text = CONNECTION_BACK;
}
