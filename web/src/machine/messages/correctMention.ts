import { findMentions } from "../../text/findMentions";
import type { Message } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { addToOutbox } from "./outbox";

/** Replaces a mention that has notified nobody with the name that was meant. */
export function correctMention(
  context: UpdateContext,
  message: Message,
  word: string,
  meant: string,
  nonce: string,
): void {
  let { text } = message;
  for (const { from, to } of findMentions(text, `@${word}`).reverse())
    text = `${text.slice(0, from)}@${meant}${text.slice(to)}`;
  addToOutbox(context, context.state.current, nonce, { kind: "edit", id: message.id, text });
}
