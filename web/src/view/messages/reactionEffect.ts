/** Some reactions stand for a state of the message. Whatever offers one of them says what it does there. */
import { isUnresolved, isWaiting } from "../../machine/attention/urgent";
import { ACKNOWLEDGED, PIN, URGENT_SIGN } from "../../machine/model/reactionSigns";
import type { Message, State } from "../../machine/model/state";

/** Returns what the user's toggling of this reaction does to the message, or undefined for a plain reaction. */
export function reactionEffect(state: State, message: Message, emoji: string): string | undefined {
  const isSet = message.reactions[emoji]?.includes(state.me?.name ?? "") === true;
  switch (emoji) {
    case PIN:
      return isSet ? "Remove your pin" : "Pin for everybody";
    case ACKNOWLEDGED:
      return acknowledgingEffect(state, message, isSet);
    case URGENT_SIGN:
      if (isSet) return "Remove your mark as urgent";
      if (message.replyTo !== null) return "Show this reply in the room, without paging";
      return message.uid === state.me?.uid ? "Mark as urgent, without paging" : undefined;
    default:
      return undefined;
  }
}

function acknowledgingEffect(state: State, message: Message, isSet: boolean): string | undefined {
  const page = state.attention.urgent.byId(message.id);
  // Without a node, only the author's sign tells that the message is a page.
  const isPage = page ? isUnresolved(page) : message.reactions[URGENT_SIGN]?.includes(message.from);
  if (!isPage) return undefined;
  if (isSet) return "Take back your acknowledgement";
  const isOpen = page ? isWaiting(page) : !message.reactions[ACKNOWLEDGED]?.length;
  return isOpen ? "Acknowledge the page" : undefined;
}
