/** Keeps the unresolved urgent messages and some resolved ones, and alerts the user at each round of one that names them. */
import type { Frame } from "../../protocol/frames";
import type { UrgentMessage } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { IndexedList } from "../model/indexedList";
import { isActiveTab, nodeTime, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { isSilenced } from "./alertRules";
import { isIgnored } from "./ignoring";

/** A tab that stays open for weeks keeps only so many resolved ones. */
const RESOLVED_KEPT = 500;

/** Returns a test of whether a message waits for the user. The node decides that, but does not know whom a guest ignores. */
function awaitsUser(state: State): (message: UrgentMessage) => boolean {
  const { isMember } = state;
  const acknowledging = new Set(acknowledgingIds(state));
  return (message) =>
    message.alert !== "none" &&
    !acknowledging.has(message.id) &&
    (isMember || !isIgnored(state, message.from, authorOf(message)));
}

/** Returns the urgent messages that wait for the user. The first is on the screen, and those that still page come first. */
export function waitingUrgent(state: State): UrgentMessage[] {
  return state.attention.urgent.all
    .filter(awaitsUser(state))
    .sort((a, b) => Number(b.state === "open") - Number(a.state === "open") || a.since - b.since);
}

export function isWaiting({ state }: UrgentMessage): boolean {
  return state === "open" || state === "unanswered";
}

/** A snoozed or paused page has the state `acknowledged`, but rings again unless somebody acknowledges it. */
export function isUnacknowledged(page: UrgentMessage): boolean {
  return isWaiting(page) || page.rings_at !== undefined;
}

/** Returns whether the user may take a page that does not ring for them. */
export function mayTake(page: UrgentMessage): boolean {
  return (page.rings_at === undefined ? page.may_acknowledge : page.may_snooze) === true;
}

/**
 * Returns whether the user's ✅ is sent as an acknowledgement. Unlike a reaction, that names the snooze or handover that
 * the user has seen, passes the room's other waiting changes, and is confirmed by the node.
 */
export function takesAcknowledgement(page: UrgentMessage): boolean {
  return mayTake(page) || (page.may_snooze === true && isUnacknowledged(page));
}

export function isUnresolved({ state }: UrgentMessage): boolean {
  return state !== "resolved";
}

/** Returns the labels by which the headline tells a firing alert from its siblings, such as the host. */
export function labelsOf({ headline, text }: UrgentMessage): string | undefined {
  const [beforeState = "", ...rest] = (headline ?? text).split(" · 🔥");
  return rest.length > 0 ? beforeState.split(" · ").slice(1).pop() : undefined;
}

/** Returns the words by which the banner or a confirmation names the page. */
export function pageName({ headline, text }: UrgentMessage): string {
  return sanitizeLine(headline ?? text);
}

/** Names the page that the node has just taken an acknowledgement for. Several at once share one toast. */
export function onAcknowledged(context: UpdateContext, id: string): void {
  const { attention } = context.state;
  attention.acknowledgedCount += 1;
  if (acknowledgingIds(context.state).some((other) => other !== id)) return;
  const page = attention.urgent.byId(id);
  const count = attention.acknowledgedCount;
  attention.acknowledgedCount = 0;
  if (count > 1) context.showToast(`Acknowledged ${count} pages.`);
  else context.showToast(page ? `Acknowledged: ${pageName(page)}` : "Acknowledged.");
}

export function isAcknowledging(state: State, { id }: { id: string }): boolean {
  return acknowledgingIds(state).includes(id);
}

/** Returns the ids of the messages whose acknowledgement is on its way to the node. */
function acknowledgingIds({ outbox }: State): string[] {
  return outbox.flatMap(({ body, problem }) =>
    body.kind === "acknowledge" && problem === null ? body.id : [],
  );
}

export function authorOf({ id }: UrgentMessage): string {
  return id.slice(0, id.indexOf("."));
}

export function requestUrgentMessages(context: UpdateContext): void {
  requestList(context, {});
}

/** The first answer has the pages for the user, and the others follow in the background. */
function requestList(context: UpdateContext, cursor: { after?: string }): void {
  context.ask({ type: "urgent_messages", ...cursor }, (answer, context) => {
    const isFirst = cursor.after === undefined;
    if (answer?.type === "error" && !isFirst)
      context.showToast("Some pages are missing from the list. Reload to see them.", "warn");
    if (answer?.type !== "urgent_messages") return;
    const { attention } = context.state;
    // The other messages have ended, are no longer the user's to see, or come in a further answer.
    const listed = new Set(answer.messages.map(({ id }) => id));
    if (isFirst) attention.urgent = attention.urgent.filtered(({ id }) => listed.has(id));
    const after = answer.next;
    if (after !== undefined) context.inBackground((later) => requestList(later, { after }));
  });
}

export function onUrgentMessages(context: UpdateContext, { messages }: Frame<"urgent_messages">): void {
  const { state } = context;
  const all = new Map(state.attention.urgent.all.map((message) => [message.id, message]));
  const [shown] = waitingUrgent(state);
  const isAwaiting = awaitsUser(state);
  let due: UrgentMessage | undefined;
  for (const message of messages) {
    // A page from the offline copy has appeared without a sound.
    const known = state.attention.urgentFrom === "node" ? all.get(message.id) : undefined;
    // The rounds of the shown page stand for those of all others.
    const isNews =
      !known || hasBegunAgain(known, message) || (message.round > known.round && shown === known);
    if (isNews && isAwaiting(message) && message.alert !== "show") due = message;
    all.delete(message.id);
    all.set(message.id, message);
  }
  const resolved = [...all.values()].filter((message) => !isUnresolved(message));
  for (const { id } of resolved.slice(0, -RESOLVED_KEPT)) all.delete(id);
  state.attention.urgent = new IndexedList([...all.values()]);
  state.attention.urgentFrom = "node";
  if (due) alert(context, due);
}

/** Without a connection, the web app may have missed a whole snooze. The rounds then begin again. */
function hasBegunAgain(known: UrgentMessage, page: UrgentMessage): boolean {
  return (
    known.state !== "open" ||
    page.alert !== known.alert ||
    page.round < known.round ||
    page.handed_over_by?.uid !== known.handed_over_by?.uid
  );
}

function alert(context: UpdateContext, message: UrgentMessage): void {
  const { state } = context;
  // A pause may be set on this device only.
  const isPaused = !state.attention.urgentWhenQuiet && isSilenced(state, nodeTime(state));
  if (!isActiveTab(state) || isPaused) return;
  context.addEffect({ type: "play_sound", isUrgent: true });
  if (state.notify !== "on") return;
  const others = waitingUrgent(state).length - 1;
  // An alert's labels stand far down in its text.
  const text = labelsOf(message) ? pageName(message) : sanitizeLine(message.text);
  context.addEffect({
    type: "notify",
    // Pushed pages have the same tag, and no ordinary notification may replace one.
    tag: "urgent",
    room: message.room,
    title: `Urgent from ${sanitizeLine(message.from)}`,
    body: text + (others > 0 ? `\nand ${others} more` : ""),
    isUrgent: true,
  });
}
