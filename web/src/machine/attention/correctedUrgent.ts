/**
 * An urgent message keeps paging the people whom its first text named. After an edit that names others, the web app
 * offers to resolve it, and to send the corrected text as a new urgent message.
 */
import { mentionsName } from "../../text/plainText";
import { findMessage } from "../model/mergeMessages";
import { findRoom, type State } from "../model/state";

/** The web app calls this before it edits a message. */
export function offerToPageAgain(state: State, room: string, id: string, text: string): void {
  const { attention } = state;
  const page = attention.urgent.byId(id);
  if (attention.notUrgent !== id && (!page || page.state === "resolved")) return;
  const before = [findRoom(state, room), state.thread]
    .map((place) => place && findMessage(place, id))
    .find(Boolean);
  const offered = attention.corrected?.id === id ? attention.corrected.added : [];
  const added = [...new Set(text.match(/@[\p{L}\p{N}\p{M}_.-]*[\p{L}\p{N}\p{M}]/gu))].filter(
    (name) => mentionsName(text, name) && (offered.includes(name) || !mentionsName(before?.text ?? "", name)),
  );
  attention.corrected = added.length > 0 ? { id, text, added } : null;
}
