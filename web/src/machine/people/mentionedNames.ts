/** Tells whether a word with `@` mentions anybody, so that the web app marks only those. */
import { findMentions } from "../../text/findMentions";
import { GROUP_MENTIONS } from "../attention/mentions";
import { isDirect, isPrivate, type Room, type State } from "../model/state";
import { hasName } from "./knownPeople";

/** `signed` is the `@` and the name. In scripts without spaces, further words may follow the name. */
export function mentionsSomebody(state: State, room: Room, signed: string): boolean {
  // Until the directory has arrived, any name may be somebody's.
  if (state.directory.size === 0 || GROUP_MENTIONS.includes(signed.toLowerCase())) return true;
  const isAscii = /^[ -~]*$/.test(signed);
  const isMeant = (named: { name: string }) =>
    isAscii ? hasName(named, signed) : findMentions(signed, named.name).some(({ from }) => from === 0);
  const mentioned =
    state.attention.groups.find(isMeant)?.members ?? [...state.directory, ...room.users].filter(isMeant);
  if (mentioned.length === 0 && state.onDemand.lacksPeople)
    return canRead(room, room.members.find(isMeant) ?? { name: signed.slice(1), uid: "" });
  return mentioned.some((person) => canRead(room, person));
}

function canRead({ name, members }: Room, person: { name: string; uid: string }): boolean {
  if (isDirect(name)) return hasName(person, name);
  return !isPrivate(name) || members.length === 0 || members.some(({ uid }) => uid === person.uid);
}
