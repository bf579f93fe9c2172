/** The text of the notices that say which guests have come or gone, and whose membership has changed. */
import type { PresenceChange } from "../../machine/model/state";
import { NOTICE_NAMES_MAX } from "../../protocol/limits";
import { isolate } from "../../text/direction";
import { sanitizeLine } from "../../text/sanitize";

type Kind = PresenceChange["kind"];

/** For each kind of change, the words that follow the names: the singular and, if it differs, the plural. */
type Words = Record<Kind, [one: string, many?: string]>;

const WORDS: Words = {
  // The node sends the same frame when somebody connects, and when they first enter the room.
  online: ["joined"],
  offline: ["went offline"],
  left: ["left"],
  added: ["is a member now", "are members now"],
  removed: ["is not a member any more", "are not members any more"],
};

/** Groups people by kind of change, as in "ann and bob joined · carol left". The most recent kind comes last. */
export function describeChanges(changes: PresenceChange[]): string {
  const namesByKind = new Map<Kind, string[]>();
  for (const { kind, user } of changes) {
    const names = namesByKind.get(kind) ?? [];
    // A `Map` keeps the order of insertion, so this moves the kind to the end.
    namesByKind.delete(kind);
    namesByKind.set(kind, [...names, user.name]);
  }
  const describe = ([kind, names]: [Kind, string[]]) => {
    const [one, many = one] = WORDS[kind];
    return `${joinNames(names)} ${names.length > 1 ? many : one}`;
  };
  return [...namesByKind].map(describe).join(" · ");
}

/** Joins names as in "ann, bob and carol". Names beyond `namesMax` are summarized as in "and 3 more". */
export function joinNames(names: string[], namesMax = NOTICE_NAMES_MAX): string {
  const shown = names.slice(0, namesMax).map(sanitizeLine).map(isolate);
  const rest = names.length - shown.length;
  if (rest > 0) shown.push(`${rest} more`);
  const last = shown.pop() ?? "";
  return shown.length > 0 ? `${shown.join(", ")} and ${last}` : last;
}
