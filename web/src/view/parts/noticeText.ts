/** The text of the notices that say who has joined or left a room, and whose membership has changed. */
import type { PresenceChange } from "../../machine/model/state";
import { NOTICE_NAMES_MAX } from "../../protocol/limits";
import { sanitizeLine } from "../../text/sanitize";

type Kind = PresenceChange["kind"];

/** For each kind of change, the words that follow the names: the singular and, if it differs, the plural. */
type Words = Record<Kind, [one: string, many?: string]>;

const OPEN_ROOM_WORDS: Words = {
  joined: ["joined"],
  left: ["left"],
  added: ["is a member now", "are members now"],
  removed: ["is not a member any more", "are not members any more"],
};
/** Members of a private room stay members while offline, so the notices say "came online" instead of "joined". */
const PRIVATE_ROOM_WORDS: Words = {
  ...OPEN_ROOM_WORDS,
  joined: ["came online"],
  left: ["went offline"],
};

/** Groups people by kind of change, as in "ann and bob joined · carol left". The most recent kind comes last. */
export function describeChanges(changes: PresenceChange[], inPrivateRoom: boolean): string {
  const namesByKind = new Map<Kind, string[]>();
  for (const { kind, user } of changes) {
    const names = namesByKind.get(kind) ?? [];
    // A `Map` keeps the order of insertion, so this moves the kind to the end.
    namesByKind.delete(kind);
    namesByKind.set(kind, [...names, user.name]);
  }
  const words = inPrivateRoom ? PRIVATE_ROOM_WORDS : OPEN_ROOM_WORDS;
  const describe = ([kind, names]: [Kind, string[]]) => {
    const [one, many = one] = words[kind];
    return `${joinNames(names)} ${names.length > 1 ? many : one}`;
  };
  return [...namesByKind].map(describe).join(" · ");
}

/** Joins names as in "ann, bob and carol". Names beyond `namesMax` are summarized as in "and 3 more". */
export function joinNames(names: string[], namesMax = NOTICE_NAMES_MAX): string {
  const shown = names.slice(0, namesMax).map(sanitizeLine);
  const rest = names.length - shown.length;
  if (rest > 0) shown.push(`${rest} more`);
  const last = shown.pop() ?? "";
  return shown.length > 0 ? `${shown.join(", ")} and ${last}` : last;
}
