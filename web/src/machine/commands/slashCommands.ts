/**
 * Slash commands. A line that begins with one slash is never sent as a message: the command runs, or the composer keeps
 * the line and shows the problem. A doubled slash is an escape: `//help` sends the message `/help`.
 */
import { clearDraft, messageTextOf, sendTyping, submitDraft } from "../messages/composer";
import { composerRoom, currentRoom, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { warningNote } from "./commandParts";
import { COMMANDS, UNLISTED_COMMANDS } from "./commandTable";
import { takeReusedNameWarning } from "./reusedNames";

/** Submits what the user has typed in the composer of the room or the thread: an edit, a slash command or a message. */
export function submitComposer(context: UpdateContext, nonce: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room || !context.state.me) return;
  if (room.draft.editing !== null) return submitDraft(context, nonce, inThread);
  if (messageTextOf(room.draft.text) === null) return runDraftCommand(context, room, nonce);
  const warning = takeReusedNameWarning(context.state, room.name);
  if (warning) room.note = warning;
  else submitDraft(context, nonce, inThread);
}

function runDraftCommand(context: UpdateContext, room: Room, nonce: string): void {
  // In a thread, only the commands about a message mean the thread. All others mean its room.
  const isAboutMessage =
    /^\/(pin|unpin|link|unread|me|urgent|follow|unfollow|save|remind|reply|r|react|edit|e|delete)\b/i.test(
      room.draft.text,
    );
  const target = isAboutMessage ? room : (currentRoom(context.state) ?? room);
  room.note = runCommand(context, target, room.draft.text, nonce);
  // A command that failed stays in the composer, so that the user can correct it.
  if (room.note?.tone === "warn") return;
  sendTyping(context, room, false);
  // `/edit` has put the text of a message into the composer.
  if (room.draft.editing === null) clearDraft(context, room);
}

/** Runs a command line and returns the note to show to the user, if any. */
function runCommand(context: UpdateContext, room: Room, line: string, nonce: string): ComposerNote | null {
  const [, commandName = "", argument = ""] = /^\/(\S*)\s*([^]*)$/.exec(line) ?? [];
  const command = [...COMMANDS, ...UNLISTED_COMMANDS].find(({ names }) =>
    names.includes(commandName.toLowerCase()),
  );
  if (command) return command.run(context, room, argument.trim(), nonce);
  return warningNote(
    `Not sent: there is no command /${commandName}. /help lists them; // begins a text with a slash.`,
  );
}
