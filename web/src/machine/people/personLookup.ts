/**
 * Finds the person whom the user means by a name in a command. Requests name that person by uid, so that they do not
 * affect somebody who has taken the name a moment ago.
 */
import type { PersonInfo } from "../../protocol/generated";
import { requestAnswer } from "./accountRequests";
import { hasName, listedUid } from "./knownPeople";
import type { Message, State, TimelineItem } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { showFailure } from "../model/failures";

/**
 * Asks the server for the people with this name, most recently seen first. There can be several, because a guest's name
 * becomes free again. Only administrators may ask; a refusal appears as a toast.
 */
export function requestNamesakes(
  context: UpdateContext,
  name: string,
  onPeople: (namesakes: PersonInfo[], context: UpdateContext) => void,
): void {
  requestAnswer(context, { type: "people" }, (answer, context) => {
    if (answer.type === "error") showFailure(context, answer.message);
    if (answer.type !== "people") return;
    const namesakes = answer.people.filter((person) => hasName(person, name));
    namesakes.sort((a, b) => b.seen - a.seen);
    onPeople(namesakes, context);
  });
}

/** Returns the one of `namesakes` whom the web app knows by this name, or else the first. */
export function choosePerson(state: State, namesakes: PersonInfo[], name: string): PersonInfo | undefined {
  const uid = knownUid(state, name);
  return namesakes.find((person) => person.uid === uid) ?? namesakes[0];
}

/** Returns the uid of the person whom a room lists under this name, or else of the last author with this name. */
function knownUid(state: State, name: string): string | null {
  const isTheirs = (item: TimelineItem): item is Message =>
    item.kind === "message" && hasName({ name: item.from }, name);
  const messages = state.rooms.flatMap(({ timeline }) => timeline.findLast(isTheirs) ?? []);
  return listedUid(state, name) ?? messages.sort((a, b) => b.ts - a.ts)[0]?.uid ?? null;
}
