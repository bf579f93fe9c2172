/** Tracks which alerts the user has seen. `notifications.ts` decides about sounds and notifications. */
import type { UpdateContext } from "../model/updateContext";

/** A key, a click or a touch proves that the user is here, and so has seen the alerts. */
export function onPressed({ state }: UpdateContext): void {
  for (const alert of state.alerts.shown) alert.isSeen = true;
}

/** Tells the node which alerts the user has seen, so that it sends them to no phone. */
export function tickSeen(context: UpdateContext): void {
  const { alerts } = context.state;
  const seen = alerts.shown.filter((alert) => alert.isSeen);
  if (seen.length === 0) return;
  alerts.shown = alerts.shown.filter((alert) => !alert.isSeen);
  for (const { room, since } of seen)
    context.request({ type: "seen", room, since: { ...since } }, { kind: "other" });
}
