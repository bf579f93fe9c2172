/** Finds the values that a form suggests below a text field. */
import { isArchived } from "../../machine/model/roomStates";
import { DEFAULT_ROOM, isConversation, type State } from "../../machine/model/state";
import type { FormValues } from "../../protocol/generated";
import { foldText } from "../../text/fuzzy";

const SUGGESTIONS_MAX = 6;

export interface Candidate {
  name: string;
  fullName?: string | undefined;
}

export interface Suggestion extends Candidate {
  /** The field's text after the user has picked the suggestion. */
  text: string;
}

/** Leaves out the rooms that the node would refuse: archived ones, and the lobby for an external member. */
export function roomCandidates(state: State, { action }: FormValues): Candidate[] {
  const isForExternal = action === "invite_external" || action === "set_external";
  const known = [...state.rooms.filter((room) => !isConversation(room)), ...state.otherRooms];
  const isRefused = (name: string) => isArchived(state, name) || (isForExternal && name === DEFAULT_ROOM);
  return known.filter(({ name }) => !isRefused(name)).map(({ name }) => ({ name }));
}

/** For a field with one value. If the field has a whole name already, all other names are suggested. */
export function suggestOne(candidates: Candidate[], text: string): Suggestion[] {
  const others = candidates.filter(({ name }) => foldText(name) !== query(text));
  const isWhole = others.length < candidates.length;
  const matching = others.filter((candidate) => matches(candidate, text));
  const shown = isWhole ? [...matching, ...others] : matching;
  return firstOf(shown.map((candidate) => ({ ...candidate, text: candidate.name })));
}

/** For a text with examples, such as `off`. They stay in reach whatever the user types; the matching ones come first. */
export function suggestChoices(choices: string[], text: string): Suggestion[] {
  const others = choices.filter((name) => name !== text).map((name) => ({ name, text: name }));
  return firstOf([...others.filter((choice) => matches(choice, text)), ...others]);
}

/** For a list of names. It completes the last word, or a full name of several words after the last comma. */
export function suggestNext(candidates: Candidate[], text: string): Suggestion[] {
  const word = text.split(/[\s,]/).at(-1) ?? "";
  const phrase = word && (text.split(",").at(-1) ?? "").trimStart();
  const replacing = (typed: string) => {
    const before = text.slice(0, text.length - typed.length);
    const listed = [...splitNames(before), typed];
    return candidates
      .filter((candidate) => matches(candidate, typed) && !listed.includes(candidate.name))
      .map((candidate) => ({ ...candidate, text: `${before}${candidate.name}, ` }));
  };
  return firstOf([...replacing(phrase), ...replacing(word)]);
}

export function splitNames(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}

function query(typed: string): string {
  return foldText(typed.trim().replace(/^[#@]/, ""));
}

function matches({ name, fullName = "" }: Candidate, typed: string): boolean {
  return [name, fullName].some((known) => foldText(known).includes(query(typed)));
}

function firstOf(suggestions: Suggestion[]): Suggestion[] {
  const byName = new Map<string, Suggestion>();
  for (const suggestion of suggestions)
    if (!byName.has(suggestion.name)) byName.set(suggestion.name, suggestion);
  return [...byName.values()].slice(0, SUGGESTIONS_MAX);
}
