/**
 * Functions that all slash commands share. They read a command's arguments, and create the notes in which the composer
 * shows the command's result.
 */
import { COMMANDS } from "../../protocol/generatedCommands";
import { isDirect, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

export type RunCommand = (
  context: UpdateContext,
  room: Room,
  argument: string,
  nonce: string,
) => ComposerNote | null;

/** Splits a line into the typed name and the rest. `command` is undefined if no command has that name. */
export function parseCommand(line: string) {
  const [, name = "", argument = ""] = /^\s*\/(\S*)\s*([^]*)$/.exec(line) ?? [];
  const command = COMMANDS.find(({ names }) => names.includes(name.toLowerCase()));
  return { name, command, argument };
}

/** Converts a typed room name, such as `#Ops`, to the form that the web app uses, such as `ops`. */
export function roomNamed(typed: string): string {
  return isDirect(typed) ? typed : typed.replace(/^#/, "").toLowerCase();
}

export function wordsOf(text: string): string[] {
  return text.split(/[\s,]+/).filter((word) => word !== "");
}

/** People guess forms such as `/app revoke cron`, which must not create something with the name `revoke`. */
export function isVerb(word = ""): boolean {
  return /^(create|new|add|set|list|delete|remove|revoke)$/.test(word);
}

export function infoNote(text: string): ComposerNote {
  return { text, tone: "info" };
}

export function warningNote(text: string): ComposerNote {
  return { text, tone: "warn" };
}
