/** Turns what the user has typed after `@` into mentions that a node understands, or asks whom a full name means. */
import { withUserNames, type AmbiguousName } from "../../text/fullNames";
import { GROUP_MENTIONS } from "../attention/mentions";
import type { ComposerNote, State } from "../model/state";
import { withAsciiMentions } from "./fullWidthMentions";
import { hasName } from "./knownPeople";

/** Leaves the full names alone if one is ambiguous. */
export function withMentions(state: State, typed: string): string {
  const text = withAsciiMentions(state, typed);
  const resolved = resolve(state, text);
  return typeof resolved === "string" ? resolved : text;
}

export function fullNameQuestion(state: State, typed: string): ComposerNote | null {
  const text = withAsciiMentions(state, typed);
  const name = resolve(state, text);
  if (typeof name === "string") return null;
  const choices = name.replacements.map((replacement) => {
    const [mention = ""] = replacement.split(/[, ]/);
    const person = state.directory.byName(mention.slice(1));
    return {
      label: person?.full_name ? `@${person.name} (${person.full_name})` : mention,
      draft: text.slice(0, name.from) + replacement + text.slice(name.to),
    };
  });
  return { text: `Not sent. Whom do you mean by ${text.slice(name.from, name.to)}?`, tone: "warn", choices };
}

function resolve({ directory, attention, onDemand }: State, text: string): string | AmbiguousName {
  // In a large chat, any word may be the name of somebody who is not loaded.
  const isTaken = (word: string): boolean =>
    onDemand.lacksPeople ||
    GROUP_MENTIONS.includes(`@${word}`) ||
    [...directory, ...attention.groups].some((other) => hasName(other, word));
  return withUserNames(text, directory, isTaken);
}
