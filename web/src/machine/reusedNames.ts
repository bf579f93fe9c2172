/** Warns the user before a text goes to a name that belongs to another person than last time. */
import { warningNote } from "./commandParts";
import { isSentBy } from "./composer";
import { hasName, listedUid } from "./knownPeople";
import { findRoom, isDirect, type ComposerNote, type Message, type State } from "./state";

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
    `Not sent: ${name} is another person than last time. Send it again if it is for the new ${name}.`,
  );
}

/** Returns the uids of the people with whom the user has talked under this name, and who have lost the name since. */
function formerHolders(state: State, name: string): string[] {
  const timeline = findRoom(state, `@${name}`)?.timeline;
  const messages =
    timeline?.filter((item): item is Message => item.kind === "message" && item.status === "sent") ?? [];
  // If the user's last message here is newer than a former conversation, it has already gone to the new person.
  const writtenTs = messages.findLast((message) => isSentBy(message, state.me))?.ts ?? 0;
  const listed = state.formerConversations
    .filter(({ user = "", last }) => hasName({ name: user }, name) && last >= writtenTs)
    .map(({ room }) => room.slice("@=".length));
  // The list of rooms can be out of date. The people in the rooms and the loaded messages show a change at once.
  const authors = messages.filter(({ from }) => hasName({ name: from }, name)).map(({ uid }) => uid);
  const holder = listedUid(state, name) ?? authors.at(-1);
  return [...listed, ...authors.filter((uid) => uid !== holder)];
}
