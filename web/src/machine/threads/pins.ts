/** Pins messages. A pin is a reaction, so it needs no event of its own. */
import { addToOutbox } from "../messages/outbox";
import { PIN } from "../model/reactionSigns";
import type { Message } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "../people/accountRequests";
import { showFailure } from "../model/failures";

export function pinnedBy(message: Pick<Message, "reactions">): string[] {
  return message.reactions[PIN] ?? [];
}

/** Pins a message of the current room, or takes everybody's pin off it. */
export function setPinned(context: UpdateContext, message: Message, on: boolean, nonce: string): void {
  const { current: room, me } = context.state;
  const { id } = message;
  if (on || pinnedBy(message).every((name) => name === me?.name))
    return addToOutbox(context, room, nonce, { kind: "react", id, emoji: PIN, on });
  requestAnswer(context, { type: "unpin", room, id }, (answer, context) => {
    if (answer.type === "error") showFailure(context, answer.message);
  });
}
