/** Some reactions stand for a state of the message. Whatever offers one of them says what it does there. */
import { isUnacknowledged, isUnresolved } from "../attention/urgent";
import { ACKNOWLEDGED, PIN, URGENT_SIGN } from "../model/reactionSigns";
import type { Message, State } from "../model/state";
import { withWaiting } from "./waiting";

/** The words for the effect before the user has chosen it, and afterwards. */
interface ReactionEffect {
  offer: string;
  done: string;
}

/** Returns what the user's toggling of this reaction does to the message, or undefined for a plain reaction. */
export function reactionEffect(state: State, stored: Message, emoji: string): ReactionEffect | undefined {
  const message = withWaiting(state, stored);
  const isSet = message.reactions[emoji]?.includes(state.me?.name ?? "") === true;
  switch (emoji) {
    case PIN:
      return isSet
        ? { offer: "Remove your pin", done: "Removed your pin." }
        : { offer: "Pin for everybody", done: "Pinned for everybody." };
    case ACKNOWLEDGED:
      return acknowledgingEffect(state, message, isSet);
    case URGENT_SIGN:
      if (isSet) return { offer: "Remove your mark as urgent", done: "Removed your mark as urgent." };
      if (message.replyTo !== null)
        return {
          offer: "Show this reply in the room, without paging",
          done: "Showed this reply in the room, without paging.",
        };
      return message.uid === state.me?.uid
        ? { offer: "Mark as urgent, without paging", done: "Marked as urgent, without paging." }
        : undefined;
    default:
      return undefined;
  }
}

function acknowledgingEffect(state: State, message: Message, isSet: boolean): ReactionEffect | undefined {
  const page = state.attention.urgent.byId(message.id);
  // Without a node, only the author's sign tells that the message is a page.
  const isPage = page ? isUnresolved(page) : message.reactions[URGENT_SIGN]?.includes(message.from);
  if (!isPage) return undefined;
  if (isSet) return { offer: "Take back your acknowledgement", done: "Took back your acknowledgement." };
  const isOpen = page ? isUnacknowledged(page) : !message.reactions[ACKNOWLEDGED]?.length;
  return isOpen ? { offer: "Acknowledge the page", done: "Acknowledged the page." } : undefined;
}
