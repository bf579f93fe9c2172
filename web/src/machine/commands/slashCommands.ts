/**
 * Slash commands. A line that begins with one slash is never sent as a message: the command runs, or the composer keeps
 * the line and shows the problem. A doubled slash is an escape: `//help` sends the message `/help`.
 */
import { changeDraft, clearDraft, messageTextOf, sendTyping, submitDraft } from "../messages/composer";
import type { TypedCommand } from "../model/room";
import { composerRoom, currentRoom, draftKey, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { fullNameQuestion, withMentions } from "../people/fullNames";
import { HANDLERS } from "./commandHandlers";
import { parseCommand, warningNote } from "./commandParts";
import { takeReusedNameWarning } from "./reusedNames";
import { findMessage } from "../model/mergeMessages";
import { loadNamed } from "../session/onDemand";
import { commandTarget, targetKindOf } from "./targets";

/** Submits what the user has typed in the composer of the room or the thread: an edit, a slash command or a message. */
export function submitComposer(context: UpdateContext, nonce: string, inThread = false): void {
  const room = composerRoom(context.state, inThread);
  if (!room || !context.state.me) return;
  const question = fullNameQuestion(context.state, withRecipientSign(room.draft.text));
  if (question) return void (room.note = question);
  if (room.draft.editing !== null) return submitEdit(context, room, nonce);
  runWithPeople(context, room, nonce);
}

function submitMessage(context: UpdateContext, room: Room, nonce: string): void {
  const note =
    fullNameQuestion(context.state, room.draft.text) ?? takeReusedNameWarning(context.state, room.name);
  if (note) room.note = note;
  else submitDraft(context, nonce, room.threadId !== null);
}

/** Saves an edit, unless the user has typed a command without noticing that they are editing. */
function submitEdit(context: UpdateContext, room: Room, nonce: string): void {
  const original = findMessage(room, room.draft.editing ?? "")?.text ?? "";
  const { name, command } = parseCommand(room.draft.text);
  if (command && messageTextOf(room.draft.text) === null && !original.trimStart().startsWith("/"))
    room.note = warningNote(
      `Not saved: /${name} is a command, and you are editing a message. Cancel the edit to run a command.`,
    );
  else submitDraft(context, nonce, room.threadId !== null);
}

/** In a large chat, first loads the people whom the command looks up in the directory, or whom a full name may mean. */
function runWithPeople(context: UpdateContext, room: Room, nonce: string, lookedUp = 0): void {
  const { onDemand, connection } = context.state;
  const { text } = room.draft;
  const isCommand = messageTextOf(text) === null;
  const names = isCommand ? namesToLookUp(text) : [];
  const namesPerson = isCommand && ["msg", "page"].includes(parseCommand(text).command?.names[0] ?? "");
  // An ordinary message waits only for words that look like a full name.
  const fullNames = [
    ...withRecipientSign(text).matchAll(namesPerson ? /@(\S+ \p{L}+)/gu : /@(\p{Lu}\S* \p{Lu}\p{L}*)/gu),
  ];
  const wanted = (names.length > 0 ? [names] : fullNames.map((match) => match[1]))[lookedUp];
  if (!onDemand.lacksPeople || !wanted || connection.phase !== "up")
    return (isCommand ? runDraftCommand : submitMessage)(context, room, nonce);
  const inThread = room.threadId !== null;
  loadNamed(context, wanted, (context, error) => {
    const shown = composerRoom(context.state, inThread);
    // After a second Enter, the command has run already.
    if (shown?.name === room.name && shown.draft.text === "") return;
    if (shown?.draft.text !== text)
      context.showToast(
        `Not ${isCommand ? "run" : "sent"}, because the text or the room has changed: ${text}`,
        "warn",
      );
    else if (error === undefined) runWithPeople(context, shown, nonce, lookedUp + 1);
    else shown.note = warningNote(`Not ${isCommand ? "run" : "sent"}: ${error}`);
  });
}

function namesToLookUp(line: string): string[] {
  const { command, argument } = parseCommand(line);
  const [name = ""] = command?.names ?? [];
  const [list = ""] = /^(?:[^\s,]*,\s*)*\S*/.exec(argument) ?? [];
  const looksUp = name === "msg" ? /,\s/.test(list) : ["whois", "ignore", "external"].includes(name);
  return looksUp ? list.split(/[\s,@]+/).filter((word) => word !== "") : [];
}

function runDraftCommand(context: UpdateContext, room: Room, nonce: string): void {
  // In a thread, only the commands about a message, and those that stay in its composer, mean the thread. All others mean its room.
  const { text } = room.draft;
  const isAboutMessage =
    targetKindOf(text) !== undefined ||
    ["me", "also", "page", "ack", "delete", "msg", "open", "password"].includes(
      parseCommand(text).command?.names[0] ?? "",
    );
  const target = isAboutMessage ? room : (currentRoom(context.state) ?? room);
  const line = withMentions(context.state, withRecipientSign(text));
  const command: TypedCommand = { key: draftKey(room), draft: { ...room.draft } };
  const note =
    fullNameQuestion(context.state, line) ??
    targetProblem(context, room) ??
    context.forCommand(command, () => runCommand(context, target, line, nonce));
  // A command that failed stays in the composer, so that the user can correct it.
  if (command.hasFailed) return;
  room.note = note;
  if (note?.tone === "warn") {
    // People type on without looking, and their next word must not join the last one of the unsent text.
    if (/^\s*\S+\s+[#&]\S*\s+.*\S$/.test(text) && parseCommand(text).command?.names[0] === "msg")
      changeDraft(context, `${text} `, room.threadId !== null);
    room.note = note;
    return;
  }
  sendTyping(context, room, false);
  // `/edit` has put the text of a message into the composer.
  if (room.draft.editing === null && !room.note?.keepsCommand) clearDraft(context, room);
}

function targetProblem({ state }: UpdateContext, room: Room): ComposerNote | null {
  const message = commandTarget(state, room);
  if (message?.deleted) return warningNote("Not run: that message was deleted.");
  return message && message.status !== "sent" ? warningNote("Your last message is not sent yet.") : null;
}

/** Without the `@`, `/msg Anna Berg hello` would send "Berg hello" to another Anna. */
function withRecipientSign(line: string): string {
  return parseCommand(line).command?.names[0] === "msg"
    ? line.replace(/^(\s*\S+ )(?=\p{L}[^\s,]* )/u, "$1@")
    : line;
}

/** Runs a command line and returns the note to show to the user, if any. */
function runCommand(context: UpdateContext, room: Room, line: string, nonce: string): ComposerNote | null {
  const { name, command, argument } = parseCommand(line);
  if (!command)
    return warningNote(
      `Not sent: there is no command /${name}. /help lists them; // begins a text with a slash.`,
    );
  const { names, wordsMax } = command;
  const run = HANDLERS[names[0]];
  if ((argument.match(/\S+/g) ?? []).length <= wordsMax) return run(context, room, argument.trim(), nonce);
  const limit = ["no words", "one word"][wordsMax] ?? `${wordsMax} words at most`;
  return warningNote(`Not run: /${name} takes ${limit}. /help ${name} says what it does.`);
}
