/**
 * Keeps a hidden tab from delaying notifications: nodes wait longer with them while the user is online and not away.
 *
 * All clients of a user share one away state. So a tab on a computer sets it only if nobody else has, and ends only its
 * own. A tab on a phone closes its connection instead: it will be frozen, and could not end the state when the user
 * turns to another device.
 */
import { isActiveTab, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { endConnection, openConnection } from "./connection";

/** A shorter look at another tab shows nothing to the others. */
export const AWAY_AFTER_MS = 10_000;

/** A phone runs the timers of a hidden tab for only a few seconds. */
export const DISCONNECT_AFTER_MS = 2000;

/** The user counts as present for this long after reading in another client. */
export const USED_ELSEWHERE_MS = 300_000;

/** Runs after every action, because browsers slow a hidden tab's timers down to one a minute. */
export function followVisibility(context: UpdateContext): void {
  const { state, now } = context;
  const { alerts } = state;
  alerts.hiddenAt = state.visible ? undefined : (alerts.hiddenAt ?? now);
  const hiddenMs = now - (alerts.hiddenAt ?? now);
  if (state.isPhone) disconnectWhileHidden(context, hiddenMs);
  else if (state.connection.phase === "up") setAwayWhileHidden(context, hiddenMs);
}

/** Ends the away state if this tab has set it. */
export function endOwnAway(context: UpdateContext): void {
  const { alerts, connection } = context.state;
  if (alerts.ownAway === undefined || connection.phase !== "up") return;
  alerts.ownAway = undefined;
  // A tab that is being closed must not set the state again.
  alerts.hiddenAt = undefined;
  context.ask({ type: "away", on: false }, (answer, { state }) => {
    if (answer === null) state.alerts.ownAway = "shown";
  });
}

function setAwayWhileHidden(context: UpdateContext, hiddenMs: number): void {
  const { state, now } = context;
  const { alerts } = state;
  const presence = state.directory.byUid(state.me?.uid ?? "")?.presence;
  if (alerts.ownAway === "sent" && presence === "away") alerts.ownAway = "shown";
  if (alerts.ownAway === "shown" && presence === "online") {
    // Another client has ended the state, or it has ended with the previous session.
    alerts.ownAway = undefined;
    alerts.usedElsewhereAt = now;
  }
  const isUsedElsewhere = now - (alerts.usedElsewhereAt ?? -Infinity) < USED_ELSEWHERE_MS;
  if (hiddenMs < AWAY_AFTER_MS || isUsedElsewhere || !isActiveTab(state)) return endOwnAway(context);
  if (alerts.ownAway !== undefined || presence !== "online" || alerts.targets.length === 0) return;
  alerts.ownAway = "sent";
  context.request({ type: "away", on: true }, { kind: "other" });
}

function disconnectWhileHidden(context: UpdateContext, hiddenMs: number): void {
  const { state } = context;
  const { connection } = state;
  if (hiddenMs < DISCONNECT_AFTER_MS) return;
  if (state.outbox.some(({ problem }) => problem === null)) {
    if (connection.phase === "waiting" && connection.retryAt === Infinity) openConnection(context);
    return;
  }
  if (connection.phase !== "up" || !isReachedWithoutTab(state) || isBusy(state)) return;
  context.send({ type: "quit" });
  endConnection(context, "");
  // `checkConnection` ends the wait when the tab is shown.
  connection.phase = "waiting";
  connection.retryAt = Infinity;
}

/** A tab that shows notifications without Web Push needs its connection for them. */
function isReachedWithoutTab({ alerts, notify }: State): boolean {
  return alerts.targets.some(({ id }) => notify !== "on" || id === alerts.push?.id);
}

function isBusy({ pendingRequests, rooms }: State): boolean {
  return Object.keys(pendingRequests).length > 0 || rooms.some((room) => room.readMarker.isPending);
}
