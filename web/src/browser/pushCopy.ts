/**
 * Keeps what the service worker needs to replace a lost subscription while no tab is open. A worker cannot read local
 * storage, so the copy is in a cache. It has the sign-in token, and ends with the subscription.
 */
import type { TargetText } from "../protocol/generated";
import { NAMESPACE, serverUrl } from "../transport/address";

const CACHE = `${NAMESPACE}push`;
const ADDRESS = serverUrl("push");

export interface PushCopy {
  token: string;
  /** The chat's public key for Web Push. */
  key: string;
  /** The target's id and address. The worker changes both when it replaces the subscription. */
  id: string;
  endpoint: string;
  text: TargetText;
}

export async function loadPushCopy(): Promise<PushCopy | undefined> {
  try {
    return (await (await caches.match(ADDRESS, { cacheName: CACHE }))?.json()) as PushCopy | undefined;
  } catch {
    return undefined;
  }
}

export async function savePushCopy(copy: PushCopy | undefined): Promise<void> {
  try {
    if (copy) await (await caches.open(CACHE)).put(ADDRESS, new Response(JSON.stringify(copy)));
    else await caches.delete(CACHE);
  } catch {
    // The browser's storage can be full or blocked. Only the web app repairs the subscription then.
  }
}
