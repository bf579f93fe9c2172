/**
 * Asks for the permission to show notifications, shows them, and closes them. It uses `new Notification`, or the service
 * worker if the browser forbids the constructor.
 */
import type { Effect, Run } from "../machine/model/actionTypes";
import { onNotifyPermission } from "../machine/attention/notifications";
import { openRoom } from "../machine/rooms/rooms";
import type { NotifySetting } from "../machine/model/state";
import { serverUrl } from "../transport/address";
import { notifySetting } from "./notifyPermission";
import { findWorker, inTurn, registerWorker } from "./worker";

type NotifyEffect = Extract<Effect, { type: "notify" }>;

/**
 * The minimum time between two alerts (a sound or a pop-up) for notifications with the same tag. Within this time, a
 * new notification silently replaces the previous one.
 */
const BURST_MS = 20_000;

/**
 * For each notification tag, the time of the last alert (a sound or a pop-up), in milliseconds. The next alert with
 * this tag comes at least `BURST_MS` later.
 */
const alertedAt = new Map<string, number>();
const TAGS_MAX = 200;

/** The notifications that this tab has shown without the worker, by tag. */
const shown = new Map<string, Notification>();

export function showNotification(effect: NotifyEffect, run: Run): void {
  const options = notificationOptions(effect, Date.now());
  try {
    const notification = new Notification(effect.title, options);
    if (shown.size >= TAGS_MAX) shown.clear();
    shown.set(effect.tag, notification);
    notification.onclick = () => {
      window.focus();
      run(openRoom, effect.room);
      notification.close();
    };
  } catch {
    // The constructor throws in browsers in which only a service worker may show notifications. If the worker fails
    // too, the web app changes the notification setting from "on" to "unavailable".
    registerWorker()
      .then((worker) => inTurn("notifications", () => worker.showNotification(effect.title, options)))
      .catch(() => run(onNotifyPermission, "unavailable"));
  }
}

/**
 * Several tabs of the browser may notify about the same message. Their notifications have the same `tag`, so the
 * browser shows only one.
 */
function notificationOptions(
  { body, tag, room, isUrgent = false }: NotifyEffect,
  now: number,
): NotificationOptions {
  const renotify = isUrgent || now - (alertedAt.get(tag) ?? 0) > BURST_MS;
  if (alertedAt.size >= TAGS_MAX) alertedAt.clear();
  if (renotify) alertedAt.set(tag, now);
  // TypeScript's types lack `renotify`, because Safari does not support it.
  return {
    body,
    tag,
    renotify,
    ...(isUrgent && { requireInteraction: true }),
    data: { room },
    icon: serverUrl("icons/icon-192.png"),
  } as NotificationOptions;
}

/** Closes the notifications of the rooms that `isRead` accepts, also the pushed ones. The room of a test is empty. */
export async function closeNotifications(isRead: (room: string) => boolean): Promise<void> {
  const worker = await findWorker();
  // Chromium forgets a notification if anybody lists the notifications while it appears.
  const ofWorker = worker && (await inTurn("notifications", () => worker.getNotifications()).catch(() => []));
  for (const notification of [...shown.values(), ...(ofWorker ?? [])]) {
    if (!isRead((notification.data as { room?: string } | null)?.room ?? "")) continue;
    notification.close();
    shown.delete(notification.tag);
  }
}

export async function requestPermission(): Promise<NotifySetting> {
  if (!("Notification" in globalThis)) return "unavailable";
  const needsWorker = isConstructorForbidden();
  await Notification.requestPermission();
  const answer = notifySetting(true);
  if (answer !== "on" || !needsWorker) return answer;
  const worker = await registerWorker().catch(() => ({}));
  return "showNotification" in worker ? "on" : "unavailable";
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
