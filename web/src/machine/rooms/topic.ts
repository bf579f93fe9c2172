/** Sets a room's topic, for the command `/topic`. */
import type { ServerFrame } from "../../protocol/frames";
import { TRANSIENT_ERRORS } from "../messages/outbox";
import { currentRoom, isDirect } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { showFailure } from "../model/failures";
import { OUTCOME_UNKNOWN } from "../model/noAnswer";

export function setTopic(context: UpdateContext, topic: string): void {
  const room = currentRoom(context.state);
  if (!room || isDirect(room.name) || context.state.connection.phase !== "up") return;
  if (topic.trim() === room.topic) return;
  context.request({ type: "topic", room: room.name, topic: topic.trim() }, { kind: "callback", onAnswer });
}

function onAnswer(answer: ServerFrame | null, context: UpdateContext): void {
  if (answer === null) return showFailure(context, OUTCOME_UNKNOWN);
  if (answer.type !== "error") return;
  // The server's texts for temporary errors are meant for clients that retry automatically, so the web app shows its
  // own text instead.
  const isTemporary = TRANSIENT_ERRORS.has(answer.code);
  showFailure(context, isTemporary ? "The topic was not changed. Try again in a moment." : answer.message);
}
