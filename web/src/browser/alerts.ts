/**
 * Connects alerts with the browser while a user is signed in: sounds, notifications, the service worker and Web Push.
 */
import { createEffect, createMemo, on, onCleanup } from "solid-js";
import { restoreAlertSettings, type SavedAlerts } from "../machine/attention/alertSettings";
import { endOwnAway } from "../machine/session/hiddenTab";
import { onNotifyPermission } from "../machine/attention/notifications";
import { isReadingNewest } from "../machine/attention/unread";
import type { AlertEffect } from "../machine/model/actionTypes";
import { initialAlerts } from "../machine/model/alertState";
import { currentRoom, isWatched, type State } from "../machine/model/state";
import { openRoom } from "../machine/rooms/rooms";
import * as check from "../protocol/checks";
import { NAMESPACE, serverUrl } from "../transport/address";
import { notifySetting } from "./notifyPermission";
import { keepTextChoice, repairPush, showPush, startPush, stopPush, unsubscribeAtSignOut } from "./push";
import type { Chat } from "./runtime";
import { closeNotifications, requestPermission, showNotification } from "./showNotification";
import { playSound } from "./sound";
import { loadObject, saveValue } from "./storage";
import { registerWorker } from "./worker";

/** The worker downloads the whole web app, so it waits until the first room has loaded. */
const REGISTER_AFTER_MS = 1000;

const isSettings = check.objectOf({
  levels: check.optional(check.recordOf(check.text)),
  pausedUntil: check.optional(check.number),
  quiet: check.optional(check.objectOf({ hours: check.text, zone: check.text })),
});
const isSaved = check.objectOf({ uid: check.text, stored: isSettings, local: isSettings });

export function watchAlerts(chat: Chat): void {
  chat.run(({ state }) => (state.webUrl = serverUrl("./")));
  chat.run(({ state }) => (state.isPhone = matchMedia("(pointer: coarse)").matches));
  followStorage(chat);
  useWorker(chat);
  keepPushWorking(chat);
  closeReadNotifications(chat.state);
  const onPageHide = () => chat.run(endOwnAway);
  addEventListener("pagehide", onPageHide);
  onCleanup(() => {
    removeEventListener("pagehide", onPageHide);
    saveValue("alerts", null);
    void unsubscribeAtSignOut(chat);
    void closeNotifications(() => true);
  });
}

export function runAlertEffect(chat: Chat, effect: AlertEffect): void {
  switch (effect.type) {
    case "play_sound":
      return playSound(effect.isUrgent);
    case "notify":
      return showNotification(effect, chat.run);
    case "request_notify_permission":
      return void requestPermission().then((notify) => {
        chat.run(onNotifyPermission, notify);
        if (notify === "on") startPush(chat);
      });
    case "stop_push":
      return void stopPush(chat);
  }
}

/** Loads the saved settings for each user who signs in, and whenever another tab changes them. */
function followStorage(chat: Chat): void {
  const restore = () => chat.run(restoreAlertSettings, loadObject<SavedAlerts>("alerts", isSaved));
  const uid = createMemo(() => chat.state.me?.uid);
  const onUser = () => {
    chat.run(({ state }) => (state.alerts = initialAlerts()));
    restore();
    showPush(chat);
  };
  onUser();
  createEffect(on(uid, onUser, { defer: true }));
  const onStorage = ({ key }: StorageEvent) => {
    if (key === `${NAMESPACE}alerts`) restore();
    if (key === `${NAMESPACE}push`) showPush(chat);
  };
  addEventListener("storage", onStorage);
  onCleanup(() => removeEventListener("storage", onStorage));
}

function useWorker(chat: Chat): void {
  if (!navigator.serviceWorker) return;
  navigator.serviceWorker.onmessage = ({
    data,
  }: MessageEvent<{ room?: unknown; isPushRenewed?: unknown }>) => {
    if (typeof data?.room === "string") chat.run(openRoom, data.room);
    if (data?.isPushRenewed === true) void repairPush(chat, false);
  };
  // The web app works without the worker, and the next start tries again.
  const timer = setTimeout(() => registerWorker().catch(() => undefined), REGISTER_AFTER_MS);
  onCleanup(() => clearTimeout(timer));
}

/**
 * Repairs the subscription after each sign-in and reconnect, and whenever the user returns to the tab. A reconnect
 * that nobody watches must not bring back a target that the user has removed on another device.
 */
function keepPushWorking(chat: Chat): void {
  const { state } = chat;
  let repairedFor: string | undefined;
  let isRepairing = false;
  let isDue = false;
  const repair = async () => {
    isDue = true;
    if (isRepairing) return;
    isRepairing = true;
    while (isDue && state.connection.phase === "up") {
      isDue = false;
      const uid = state.me?.uid;
      chat.run(rereadPermission);
      if (await repairPush(chat, uid !== repairedFor || isWatched(state)).catch(() => false))
        repairedFor = uid;
    }
    isRepairing = false;
  };
  createEffect(on(() => state.sessionCount, repair));
  const isLooking = createMemo(() => isWatched(state));
  createEffect(on(isLooking, (is) => is && void repair(), { defer: true }));
  const texts = () => state.alerts.targets.map(({ text }) => text).join();
  createEffect(on(texts, () => keepTextChoice(chat, state.alerts.targets)));
}

/** The user may have changed the permission in the browser's settings, of which the web app gets no event. */
function rereadPermission({ state }: { state: State }): void {
  const isWanted = state.notify === "on" || state.alerts.push?.problem !== undefined;
  if (state.notify !== "unavailable") state.notify = notifySetting(isWanted);
}

function closeReadNotifications(state: State): void {
  const unread = createMemo(() => state.rooms.filter((room) => room.unread > 0).map(({ name }) => name));
  const close = (isRead: (room: string) => boolean) => {
    if (state.notify === "on") void closeNotifications(isRead);
  };
  // The user has read a room, here or on another device.
  createEffect(
    on(unread, (now, before = []) => {
      const read = before.filter((name) => !now.includes(name));
      if (read.length > 0) close((room) => read.includes(room));
    }),
  );
  // The user opens a room. Its notification may be about an invitation, which is no unread message.
  const reading = createMemo(() => {
    const room = currentRoom(state);
    return room && isReadingNewest({ state }, room) ? room.name : null;
  });
  createEffect(on(reading, (name) => name !== null && close((room) => room === name)));
  // The counts of a new session tell what the user has read elsewhere while the web app was closed or asleep.
  const countedSession = createMemo<number>((previous) => {
    const { counts, connection } = state;
    const isCounted = connection.phase === "up" && !counts.isAsking && counts.stale.length === 0;
    return isCounted && counts.hasAnswer ? state.sessionCount : previous;
  }, 0);
  createEffect(
    on(countedSession, (session) => {
      const names = unread();
      if (session > 0) close((room) => room !== "" && !names.includes(room));
    }),
  );
}
