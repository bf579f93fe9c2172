/**
 * Sends the requests of the dialogs that manage users, for example to invite or remove somebody. The page loads this
 * module on demand.
 */
import type { ClientFrame, Frame, ServerFrame } from "../../protocol/frames";
import type { Run } from "../model/actionTypes";
import type { UpdateContext } from "../model/updateContext";

/** Sends a request, and calls `onAnswer` with the server's answer, or with an error frame if no answer arrives. */
export function requestAnswer(
  context: UpdateContext,
  frame: ClientFrame,
  onAnswer: (answer: ServerFrame, context: UpdateContext) => void,
): void {
  if (context.state.connection.phase !== "up")
    return onAnswer(problem("There is no connection at the moment."), context);
  context.request(frame, {
    kind: "callback",
    onAnswer: (answer, context) =>
      onAnswer(answer ?? problem("The server did not answer. Please try again."), context),
  });
}

/** Sends a request from a dialog. Resolves with a frame of the expected `type`, or with an error frame. */
export function ask<T extends ServerFrame["type"]>(
  run: Run,
  type: T,
  frame: ClientFrame,
): Promise<Frame<T> | Frame<"error">> {
  return new Promise((resolve) => {
    const onAnswer = (answer: ServerFrame) =>
      resolve(
        answer.type === type || answer.type === "error"
          ? (answer as Frame<T> | Frame<"error">)
          : problem("The server's answer cannot be read. Please reload the page."),
      );
    run(requestAnswer, frame, onAnswer);
  });
}

function problem(message: string): Frame<"error"> {
  return { type: "error", code: "unavailable", message };
}
