/**
 * Subscribes this browser to Web Push, so that nodes reach it while the web app is closed. The user asks for that with
 * a click; the browser saves the wish, and the web app and its worker repair the subscription.
 */
import type { Push } from "../machine/model/alertState";
import { ask } from "../machine/people/accountRequests";
import * as check from "../protocol/checks";
import type { Frame } from "../protocol/frames";
import { serverUrl } from "../transport/address";
import { loadPushCopy, savePushCopy, type PushCopy } from "./pushCopy";
import type { Chat } from "./runtime";
import { loadObject, saveValue } from "./storage";
import { findWorker, inTurn, registerWorker } from "./worker";

/** A browser that cannot reach its push service may never answer. */
const SUBSCRIBE_TIMEOUT_MS = 20_000;

const isPush = check.objectOf({
  uid: check.text,
  id: check.optional(check.text),
  endpoint: check.optional(check.text),
  text: check.optional(check.text),
});

export function hasPushApi(): boolean {
  return "PushManager" in globalThis && "serviceWorker" in navigator;
}

/** Returns whether this is a tab on an iPhone or iPad. Only a web app on the Home Screen gets notifications there. */
export function needsHomeScreen(): boolean {
  const { userAgent, maxTouchPoints, standalone } = navigator as Navigator & { standalone?: boolean };
  // An iPad calls itself a Macintosh.
  const isApple = /iPhone|iPad/.test(userAgent) || (userAgent.includes("Macintosh") && maxTouchPoints > 1);
  return isApple && standalone !== true;
}

/** Returns whether the web app runs as an installed app, and not in a browser's tab. */
export function isInstalled(): boolean {
  const { standalone } = navigator as Navigator & { standalone?: boolean };
  return standalone === true || matchMedia("(display-mode: standalone)").matches;
}

export function startPush(chat: Chat): void {
  const uid = chat.state.me?.uid;
  if (uid === undefined || !hasPushApi()) return;
  if (loadPush()?.uid !== uid) savePush(chat, { uid });
  void repairPush(chat, true);
}

export function stopPush(chat: Chat): Promise<void> {
  return inTurn("push", () => endPush(chat));
}

/** Ends the subscription, but keeps the wish for the same user's next sign-in. The node removes the target itself. */
export function unsubscribeAtSignOut(chat: Chat): Promise<void> {
  return inTurn("push", async () => {
    const saved = loadPush();
    if (!saved) return;
    savePush(chat, withoutTarget(saved));
    await unsubscribe();
  });
}

/**
 * Makes the browser's subscription and the node's target agree, because browsers drop subscriptions without a word, and
 * nodes remove a target that its service no longer knows. Returns false if it is worth trying again.
 *
 * A target is also missing after the user has removed it on another device. So unless `restoresTarget` is true, only a
 * subscription that the browser has lost is replaced.
 */
export function repairPush(chat: Chat, restoresTarget: boolean): Promise<boolean> {
  const { state } = chat;
  return inTurn("push", async () => {
    const saved = loadPush();
    if (!saved || !state.me) return true;
    if (saved.uid !== state.me.uid) return endPush(chat).then(() => true);
    if (state.notify !== "on") {
      // The wish outlasts a lost permission, so that the web app says so until the user has answered.
      if (globalThis.Notification?.permission === "granted") await endPush(chat);
      else showPush(chat, "The browser no longer allows them.");
      return true;
    }
    if (!state.isMember) return false;
    try {
      return await subscribe(chat, saved, restoresTarget);
    } catch (error) {
      savePush(chat, withoutTarget(saved), error instanceof Error ? error.message : String(error));
      return false;
    }
  });
}

async function subscribe(chat: Chat, saved: Push, restoresTarget: boolean): Promise<boolean> {
  const settings = await ask(chat.run, "notify", { type: "notify" });
  if (settings.type === "error" || settings.key === undefined || !settings.kinds.includes("web"))
    return false;
  const { key } = settings;
  const { pushManager } = await registerWorker();
  const old = await pushManager.getSubscription();
  // The copy is newer if the worker has replaced the subscription.
  const copy = await loadPushCopy();
  const known = copy && copy.endpoint === old?.endpoint ? copy : saved;
  const target = settings.targets.find(({ id }) => id === known.id);
  const text = target?.text ?? saved.text ?? "all";
  const keep = async (id: string, endpoint: string) => {
    savePush(chat, { uid: saved.uid, id, endpoint, text });
    const { token } = chat.state;
    if (token !== null) await savePushCopy({ token, key, id, endpoint, text });
    return true;
  };
  if (old && old.endpoint === known.endpoint && isForKey(old, copy, key)) {
    if (target) return keep(target.id, old.endpoint);
    if (!restoresTarget) return true;
  }
  // The service may have refused the old address, or it may belong to another key.
  await old?.unsubscribe();
  const { endpoint = "", keys } = (await subscribeInTime(pushManager, key)).toJSON();
  if (target) await ask(chat.run, "notify", { type: "notify_target", id: target.id, on: false });
  const answer = await ask(chat.run, "notify", {
    type: "notify_target",
    kind: "web",
    url: endpoint,
    p256dh: keys?.["p256dh"] ?? "",
    auth: keys?.["auth"] ?? "",
    key,
    page: serverUrl("./"),
    text,
  });
  if (answer.type === "error") throw new Error(answer.message);
  return keep(answer.target ?? "", endpoint);
}

/** The chat's key changes with its secret, and a push service takes only the key with which the browser has subscribed. */
function isForKey(subscription: PushSubscription, copy: PushCopy | undefined, key: string): boolean {
  const own = subscription.options?.applicationServerKey;
  return own ? new Uint8Array(own).join() === keyBytes(key).join() : (copy?.key ?? key) === key;
}

function keyBytes(key: string): Uint8Array<ArrayBuffer> {
  const bytes = atob(key.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));
}

function subscribeInTime(pushManager: PushManager, key: string): Promise<PushSubscription> {
  const applicationServerKey = keyBytes(key);
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error("The browser's push service did not answer.")), SUBSCRIBE_TIMEOUT_MS);
    pushManager.subscribe({ userVisibleOnly: true, applicationServerKey }).then(resolve, reject);
  });
}

async function endPush(chat: Chat): Promise<void> {
  const saved = loadPush();
  if (!saved) return;
  savePush(chat, undefined);
  await unsubscribe();
  // Without a connection, the service's answer to the next push removes the target.
  if (saved.id !== undefined && saved.uid === chat.state.me?.uid)
    await ask(chat.run, "notify", { type: "notify_target", id: saved.id, on: false });
}

async function unsubscribe(): Promise<void> {
  await savePushCopy(undefined);
  try {
    await (await (await findWorker())?.pushManager.getSubscription())?.unsubscribe();
  } catch {
    // The node no longer sends to this address anyway.
  }
}

/** Saves which texts this browser's target gets, so that a new subscription shows no more than the old one. */
export function keepTextChoice(chat: Chat, targets: Frame<"notify">["targets"]): void {
  const saved = loadPush();
  const text = targets.find(({ id }) => id === saved?.id)?.text;
  if (!saved || text === undefined || text === saved.text) return;
  savePush(chat, { ...saved, text });
  void inTurn("push", async () => {
    const copy = await loadPushCopy();
    if (copy) await savePushCopy({ ...copy, text });
  });
}

function withoutTarget({ uid, text }: Push): Push {
  return text === undefined ? { uid } : { uid, text };
}

function loadPush(): Push | undefined {
  return loadObject<Push>("push", isPush) ?? undefined;
}

function savePush(chat: Chat, push: Push | undefined, problem?: string): void {
  saveValue("push", push ? JSON.stringify(push) : null);
  showPush(chat, problem);
}

/** Copies the saved subscription into the state. */
export function showPush({ run }: Chat, problem?: string): void {
  const push = loadPush();
  run(({ state }) => {
    const isOwn = push !== undefined && push.uid === state.me?.uid;
    state.alerts.push = isOwn ? { ...push, ...(problem === undefined ? {} : { problem }) } : undefined;
  });
}
