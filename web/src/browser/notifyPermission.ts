/** Reads the browser's permission to show notifications. */
import type { NotifySetting } from "../machine/model/state";

/**
 * Returns the current state of notifications; never prompts for permission. `wanted` is true if the user has turned
 * notifications on in the web app's settings.
 */
export function notifySetting(wanted: boolean): NotifySetting {
  if (!("Notification" in globalThis)) return "unavailable";
  if (Notification.permission === "denied") return "blocked";
  return wanted && Notification.permission === "granted" ? "on" : "off";
}
