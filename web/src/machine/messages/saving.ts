/** Saves messages for later, with or without a reminder. */
import { momentText } from "../../text/time";
import type { UpdateContext } from "../model/updateContext";
import { requestWithToast } from "../people/accountRequests";

/** `remindAt` is by the browser's clock, in milliseconds. */
export function saveMessage(context: UpdateContext, id: string, remindAt?: number): void {
  if (remindAt === undefined) return requestWithToast(context, { type: "save", id }, "Saved for later.");
  const remind_at = Math.round((remindAt - context.state.connection.clockAhead) * 1000);
  requestWithToast(
    context,
    { type: "save", id, remind_at },
    `Saved. Reminder: ${momentText(remindAt, context.now)}.`,
  );
}

export function forgetMessage(context: UpdateContext, id: string): void {
  requestWithToast(context, { type: "save", id, on: false }, "Removed from Saved.");
}
