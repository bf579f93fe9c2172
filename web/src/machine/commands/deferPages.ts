/**
 * Snoozes pages, or hands them over. Unlike an acknowledgement, this does not wait in the outbox: the user has to know at
 * once whether the page will ring again, and for whom.
 */
import type { UrgentMessage } from "../../protocol/generated";
import { momentText } from "../../text/time";
import { clientZone } from "../../text/zones";
import type { Deferral } from "../attention/ackWords";
import { pageName } from "../attention/urgent";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "../people/accountRequests";
import { showFailure } from "../model/failures";
import { OUTCOME_UNKNOWN } from "../model/noAnswer";

/** Sends one request after the other, and stops at the first failure. */
export function deferPages(
  context: UpdateContext,
  pages: UrgentMessage[],
  deferral: Deferral,
  doneCount = 0,
): void {
  const page = pages[doneCount];
  if (!page) return;
  const { id } = page;
  const request = deferral.type === "snooze" ? { ...deferral, id, zone: clientZone() } : { ...deferral, id };
  requestAnswer(context, request, (answer, context) => {
    if (answer.type === "error") return showFailure(context, failureText(deferral, answer.message));
    if (doneCount + 1 < pages.length) return deferPages(context, pages, deferral, doneCount + 1);
    const changed = answer.messages[0] ?? page;
    const which = pages.length > 1 ? `${pages.length} pages` : pageName(page);
    context.showToast(`${resultText(deferral, changed, context.now)}: ${which}`);
  });
}

export function failureText({ type }: Deferral, reason: string): string {
  if (reason === OUTCOME_UNKNOWN) return reason;
  return `${type === "snooze" ? "Not snoozed" : "Not handed over"}: ${reason}`;
}

function resultText(deferral: Deferral, page: UrgentMessage, nowMs: number): string {
  // If no device rings for the receiver, the node pages others too.
  if (deferral.type === "hand_over")
    return `Handed over, and now pages ${page.people.map(({ name }) => name).join(", ")}`;
  const time = page.rings_at === undefined ? deferral.until : momentText(page.rings_at / 1000, nowMs);
  return `Snoozed, and rings again at ${time}`;
}
