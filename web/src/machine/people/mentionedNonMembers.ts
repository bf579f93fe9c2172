/** Finds people who are mentioned in a draft for a private room, but who cannot read that room. */
import { findMentions } from "../../text/findMentions";
import { parseMarkdown } from "../../text/markdown";
import { mentionableTexts } from "../../text/plainText";
import { sanitizeText } from "../../text/sanitize";
import { hasName, knownPeople, type KnownPerson } from "./knownPeople";
import { isPrivate, type Room, type State } from "../model/state";

/**
 * Returns the people from `knownPeople` whom the text mentions as `@name`, and who are not members of the private room.
 * A name without `@` is ignored, because members also talk about absent people. The result is empty if the room is not
 * private or its member list has not arrived yet.
 */
export function mentionedNonMembers(state: State, room: Room, text: string): KnownPerson[] {
  if (!isPrivate(room.name) || room.members.length === 0 || !text.includes("@")) return [];
  const isMember = ({ name, uid }: KnownPerson) =>
    room.members.some((member) => member.uid === uid || hasName(member, name));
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
