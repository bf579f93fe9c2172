/** Reads the browser's permission to show notifications, and asks the user for it, on desktops and phones. */
import type { NotifySetting } from "../machine/model/state";

/**
 * Returns the current state of notifications; never prompts for permission. `wanted` is true if the user has turned
 * notifications on in the page's settings.
 */
export function notifySetting(wanted: boolean): NotifySetting {
  if (!("Notification" in globalThis)) return "unavailable";
  if (Notification.permission === "denied") return "blocked";
  return wanted && Notification.permission === "granted" ? "on" : "off";
}

export async function requestPermission(): Promise<NotifySetting> {
  if (!("Notification" in globalThis)) return "unavailable";
  const needsWorker = isConstructorForbidden();
  await Notification.requestPermission();
  const answer = notifySetting(true);
  if (answer !== "on" || !needsWorker) return answer;
  return (await (await import("./showNotification")).canNotifyByWorker()) ? "on" : "unavailable";
}

/**
 * Returns whether `new Notification` throws, as it does in Chrome on Android. If permission is already granted, returns
 * false without calling the constructor, because the call would show an empty notification.
 */
function isConstructorForbidden(): boolean {
  if (Notification.permission === "granted") return false;
  try {
    new Notification("");
    return false;
  } catch {
    return true;
  }
}
