/** Saves messages for later, with or without a reminder. */
import { momentText } from "../../text/time";
import { hasNode, type State } from "../model/state";
import type { OnAnswer, UpdateContext } from "../model/updateContext";
import { requestAnswer, requestWithToast } from "../people/accountRequests";
import { showFailure } from "../model/failures";

/** Learns which messages are saved, unless the web app knows that already. */
export function refreshSaved(context: UpdateContext): void {
  const { state } = context;
  const version = `${state.sessionCount} ${state.attention.savedChanges}`;
  if (!hasNode(state) || !state.me || state.attention.savedVersion === version) return;
  state.attention.savedVersion = version;
  listSaved(context, (problem) => {
    if (problem !== null) state.attention.savedVersion = "";
  });
}

/**
 * Saves a message without a reminder. The node would cancel a reminder that the message has, perhaps from another
 * device, so this asks for the list first. If the message is saved without one, `ifSaved` decides.
 */
export function saveMessage(context: UpdateContext, id: string, ifSaved: "keep" | "forget" = "keep"): void {
  listSaved(context, (problem, context) => {
    const hasReminder = context.state.attention.saved[id];
    if (problem !== null) showFailure(context, problem);
    else if (hasReminder)
      context.showToast("Already saved, with a reminder. To cancel it, remove the message from Saved.");
    else if (hasReminder === false && ifSaved === "forget") forgetMessage(context, id);
    else requestWithToast(context, { type: "save", id }, "Saved for later.");
  });
}

export function setReminder(context: UpdateContext, id: string, remindAt: number): void {
  requestWithToast(
    context,
    reminderRequest(context.state, id, remindAt),
    reminderText(remindAt, context.now),
  );
}

/** `remindAt` is by the browser's clock, in milliseconds. */
export function reminderRequest({ connection }: State, id: string, remindAt: number) {
  return { type: "save", id, remind_at: Math.round((remindAt - connection.clockAhead) * 1000) } as const;
}

export function reminderText(remindAt: number, now: number): string {
  return `Saved. Reminder: ${momentText(remindAt, now)}.`;
}

export function forgetMessage(context: UpdateContext, id: string): void {
  requestWithToast(context, { type: "save", id, on: false }, "Removed from Saved.");
}

/** Reads all pages of the node's list into the state. `then` gets the reason if that fails. */
function listSaved(
  context: UpdateContext,
  then: OnAnswer<string | null>,
  found: Record<string, boolean> = {},
  before?: number,
): void {
  requestAnswer(context, { type: "saved", ...(before === undefined ? {} : { before }) }, (page, context) => {
    if (page.type === "error") return then(page.message, context);
    for (const { message, remind_at } of page.entries) found[message.id] = remind_at !== undefined;
    if (page.next !== undefined && page.next < (before ?? Infinity))
      return listSaved(context, then, found, page.next);
    context.state.attention.saved = found;
    then(null, context);
  });
}
