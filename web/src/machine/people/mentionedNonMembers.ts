/** Finds people who are mentioned in a draft but who are not in its room. */
import { findMentions } from "../../text/findMentions";
import { parseMarkdown } from "../../text/markdown";
import { mentionableTexts } from "../../text/plainText";
import { sanitizeText } from "../../text/sanitize";
import { hasName, knownPeople, type KnownPerson } from "./knownPeople";
import { isPrivate, type Room, type State } from "../model/state";
import { isInRoom } from "./roomMembers";

/**
 * Returns the people from `knownPeople` whom the text mentions as `@name`, and who are not members of the room. A name
 * without `@` is ignored, because members also talk about absent people. The result is empty until the room's member
 * list has arrived.
 */
export function mentionedNonMembers(state: State, room: Room, text: string): KnownPerson[] {
  const hasList = isPrivate(room.name)
    ? room.members.length > 0
    : room.openMembers !== null && !room.lacksMembers;
  if (!hasList || !text.includes("@")) return [];
  // The list of an open room has no guests who are offline, so the web app cannot tell whether they are in it.
  const isMember = ({ name, uid }: KnownPerson) =>
    isPrivate(room.name)
      ? room.members.some((member) => member.uid === uid || hasName(member, name))
      : uid === null || !state.directory.isMember(uid) || isInRoom(room, uid);
  // Searches the raw text first. This is cheap, and most texts then need no parsing.
  const lowerText = text.toLowerCase();
  const candidates = knownPeople(state).filter(
    (person) => lowerText.includes(`@${person.name.toLowerCase()}`) && !isMember(person),
  );
  if (candidates.length === 0) return [];
  const pieces = mentionableTexts(parseMarkdown(sanitizeText(text)));
  return candidates.filter(({ name }) =>
    pieces.some((piece) => findMentions(piece, name).some(({ from }) => piece[from] === "@")),
  );
}
