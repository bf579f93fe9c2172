/** Keeps the urgent messages of the last day, and alerts the user at each round of one that names them. */
import type { Frame } from "../../protocol/frames";
import type { UrgentMessage } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { isActiveTab, nodeTime, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { isSilenced } from "./alertRules";
import { isIgnored } from "./ignoring";

/** A tab that stays open for weeks keeps only so many. */
const URGENT_KEPT = 500;

/** The node decides that, but does not know whom a guest ignores. */
export function awaitsUser(state: State, message: UrgentMessage): boolean {
  const isBlocked = !state.isMember && isIgnored(state, message.from, authorOf(message));
  return message.alert !== "none" && !isAcknowledging(state, message) && !isBlocked;
}

/** Returns the urgent messages that wait for the user. The first is on the screen, and those that still page come first. */
export function waitingUrgent(state: State): UrgentMessage[] {
  return state.attention.urgent
    .filter((message) => awaitsUser(state, message))
    .sort((a, b) => Number(b.state === "open") - Number(a.state === "open") || a.since - b.since);
}

export function isWaiting({ state }: UrgentMessage): boolean {
  return state === "open" || state === "unanswered";
}

/** Returns the words by which the banner or a confirmation names the page. */
export function pageName({ headline, text }: UrgentMessage): string {
  return sanitizeLine(headline ?? text);
}

/** Names the page that the node has just taken an acknowledgement for. Several at once share one toast. */
export function onAcknowledged(context: UpdateContext, id: string): void {
  const { attention, outbox } = context.state;
  attention.acknowledgedCount += 1;
  if (outbox.some(({ body, problem }) => body.kind === "acknowledge" && body.id !== id && problem === null))
    return;
  const page = attention.urgent.find((known) => known.id === id);
  const count = attention.acknowledgedCount;
  attention.acknowledgedCount = 0;
  if (count > 1) context.showToast(`Acknowledged ${count} pages.`);
  else context.showToast(page ? `Acknowledged: ${pageName(page)}` : "Acknowledged.");
}

export function isAcknowledging({ outbox }: State, { id }: { id: string }): boolean {
  return outbox.some(
    ({ body, problem }) => body.kind === "acknowledge" && body.id === id && problem === null,
  );
}

export function authorOf({ id }: UrgentMessage): string {
  return id.slice(0, id.indexOf("."));
}

export function requestUrgentMessages(context: UpdateContext): void {
  context.ask({ type: "urgent_messages" }, (answer, { state: { attention } }) => {
    // A message may have been deleted, or the user taken out of its room, while the web app had no connection.
    if (answer?.type === "urgent_messages")
      attention.urgent = attention.urgent.filter(({ id }) =>
        answer.messages.some((listed) => listed.id === id),
      );
  });
}

export function onUrgentMessages(context: UpdateContext, { messages }: Frame<"urgent_messages">): void {
  const { state } = context;
  let due: UrgentMessage | undefined;
  for (const message of messages) {
    const known = state.attention.urgent.find(({ id }) => id === message.id);
    // The rounds of the shown page stand for those of all others.
    const isNews =
      known?.state !== "open" ||
      known.alert === "none" ||
      (message.round > known.round && waitingUrgent(state)[0] === known);
    if (isNews && awaitsUser(state, message) && message.alert !== "show") due = message;
    const all = [...state.attention.urgent.filter((other) => other !== known), message];
    if (all.length > URGENT_KEPT)
      all.splice(
        Math.max(
          0,
          all.findIndex((one) => !isWaiting(one)),
        ),
        1,
      );
    state.attention.urgent = all;
  }
  if (due) alert(context, due);
}

function alert(context: UpdateContext, message: UrgentMessage): void {
  const { state } = context;
  // A pause may be set on this device only.
  const isPaused = !state.attention.urgentWhenQuiet && isSilenced(state, nodeTime(state));
  if (!isActiveTab(state) || isPaused) return;
  context.addEffect({ type: "play_sound", isUrgent: true });
  if (state.notify !== "on") return;
  const others = waitingUrgent(state).length - 1;
  context.addEffect({
    type: "notify",
    // Pushed pages have the same tag, and no ordinary notification may replace one.
    tag: "urgent",
    room: message.room,
    title: `Urgent from ${sanitizeLine(message.from)}`,
    body: sanitizeLine(message.text) + (others > 0 ? `\nand ${others} more` : ""),
    isUrgent: true,
  });
}
