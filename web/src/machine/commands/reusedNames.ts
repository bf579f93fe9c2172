/** Warns the user before a text goes to a name that belongs to another person than last time. */
import { warningNote } from "./commandParts";
import { isSentBy } from "../messages/composer";
import { hasName, listedUid } from "../people/knownPeople";
import { findRoom, isDirect, type ComposerNote, type Message, type Room, type State } from "../model/state";

/**
 * Returns a warning if the name of the direct conversation `roomName` has passed to another person. The caller then
 * keeps the text in the composer. Each change is reported once, so the user's second attempt sends the text.
 */
export function takeReusedNameWarning(state: State, roomName: string): ComposerNote | null {
  if (!isDirect(roomName)) return null;
  const name = roomName.slice(1);
  const unreported = formerHolders(state, name).filter((uid) => !state.reportedPartners.includes(uid));
  if (unreported.length === 0) return null;
  state.reportedPartners.push(...new Set(unreported));
  return warningNote(
    `Not sent: ${name} is a different person than last time. Send it again if it is for the new ${name}.`,
  );
}

/** Returns the uids of the people with whom the user has talked under this name, and who have lost the name since. */
function formerHolders(state: State, name: string): string[] {
  const messages = sentMessages(findRoom(state, `@${name}`));
  // If the user's last message here is newer than a former conversation, it has already gone to the new person.
  const writtenTs = messages.findLast((message) => isSentBy(message, state.me))?.ts ?? 0;
  const listed = state.formerConversations
    .filter(({ user = "", last }) => hasName({ name: user }, name) && last >= writtenTs)
    .map(({ room }) => room.slice("@=".length));
  // The list of rooms can be out of date, and says nothing about a partner who has taken another name. So also compares
  // the authors of the loaded direct messages with the person who has the name now.
  const isUnderName = ({ from }: Message) => hasName({ name: from }, name);
  const holder = listedUid(state, name) ?? messages.findLast(isUnderName)?.uid;
  if (holder === undefined) return listed;
  const newer = state.rooms
    .filter((room) => isDirect(room.name))
    .flatMap(sentMessages)
    .filter(({ ts }) => ts >= writtenTs);
  const authors = [...messages, ...newer].filter(isUnderName).map(({ uid }) => uid);
  return [...listed, ...authors.filter((uid) => uid !== holder)];
}

function sentMessages(room: Room | undefined): Message[] {
  return (
    room?.timeline.filter((item): item is Message => item.kind === "message" && item.status === "sent") ?? []
  );
}
