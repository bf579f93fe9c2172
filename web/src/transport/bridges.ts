/**
 * The bridges that the page can use: the one at its own address, and those with a name of their own. A machine without
 * power refuses nothing, so the page asks all of them at once instead of waiting for an error.
 *
 * A name may have passed to a stranger. So the page sends nothing but a random nonce there, until the bridge has signed
 * the nonce and that name with the chat's key. `src/web/addresses/` is the other side.
 */
import { createSignal } from "solid-js";
import { CONNECT_TIMEOUT_MS } from "../protocol/limits";
import { serverUrl } from "./address";

/** The page's own address wins if it answers within this time, and then no other bridge is asked. */
const HEAD_START_MS = 300;
/** The bridge of a connection that has failed starts this late. */
const PENALTY_MS = 2000;
/** A page that wakes from sleep must not trust an old proof. */
const PROOF_LASTS_MS = 60_000;
/** A file that makes no progress for this long moves the page's files to another bridge. */
export const FILE_SILENCE_MS = 4000;
/** A slow file looks like a silent one, and must get the time to finish somewhere. */
const FILE_MOVES_EVERY_MS = 30_000;

/** A bridge is named by its origin. */
export type Bridge = string;

export const HOME: Bridge = new URL(serverUrl("./")).origin;

let key = "";
let others: Bridge[] = [];
const provenAt = new Map<Bridge, number>();
let filesMovedAt = 0;

/** The bridge for files and other single requests. */
export const [currentBridge, setCurrentBridge] = createSignal(HOME);

export const otherBridges = (): Bridge[] => others;

/** Takes the chat's public key and the bridges' names from a page that has come from the page's own address. */
export function learnBridges(page: Document): void {
  const listed = page.querySelector("meta[name=bridges]")?.getAttribute("content") ?? "";
  const [newKey = "", ...origins] = listed.split(" ");
  key = newKey;
  // Browsers check signatures only over https and on `localhost`.
  others = globalThis.crypto.subtle ? origins.filter((origin) => origin !== HOME) : [];
  provenAt.clear();
}

/** Returns the address of `path` at a bridge. Rejects unless the bridge has recently proved that it is the chat's. */
export async function bridgeUrl(path: string, bridge = currentBridge()): Promise<string> {
  const isProven = bridge === HOME || Math.abs(Date.now() - (provenAt.get(bridge) ?? 0)) < PROOF_LASTS_MS;
  if (!isProven) await probe(bridge, AbortSignal.timeout(CONNECT_TIMEOUT_MS));
  return urlAt(bridge, path);
}

/** Returns the first bridge that answers and has a node, or null. `suspect` wins only if no other is quick. */
export function findBridge(suspect?: Bridge): Promise<Bridge | null> {
  const delayOf = (bridge: Bridge) => (bridge === suspect ? PENALTY_MS : bridge === HOME ? 0 : HEAD_START_MS);
  return race([HOME, ...others], delayOf);
}

/** Calls `leaveSilentBridge` unless the returned function is called in time. */
export function watchSilence(bridge = currentBridge()): () => void {
  const timer = setTimeout(() => void leaveSilentBridge(bridge), FILE_SILENCE_MS);
  return () => clearTimeout(timer);
}

/** Moves the files to another bridge. The connection may still work: a shared name leads to several machines. */
export async function leaveSilentBridge(silent: Bridge): Promise<void> {
  if (others.length === 0 || silent !== currentBridge() || Date.now() - filesMovedAt < FILE_MOVES_EVERY_MS)
    return;
  filesMovedAt = Date.now();
  const rest = [HOME, ...others].filter((bridge) => bridge !== silent);
  const found = await race(rest, () => 0);
  if (found !== null && silent === currentBridge()) setCurrentBridge(found);
}

async function race(bridges: Bridge[], delayOf: (bridge: Bridge) => number): Promise<Bridge | null> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), CONNECT_TIMEOUT_MS);
  const enter = async (bridge: Bridge) => {
    if (delayOf(bridge) > 0) await new Promise((resolve) => setTimeout(resolve, delayOf(bridge)));
    await probe(bridge, over.signal);
    return bridge;
  };
  const winner = await Promise.any(bridges.map(enter)).catch(() => null);
  clearTimeout(timer);
  over.abort();
  return winner;
}

/** Resolves if the bridge has a node and, under another name than the page's, proves that it is the chat's. */
async function probe(bridge: Bridge, signal: AbortSignal): Promise<void> {
  if (bridge !== HOME && !others.includes(bridge)) throw new Error("the chat has forgotten this name");
  const askedAt = Date.now();
  const nonce = crypto.randomUUID();
  const options = { signal, cache: "no-store", redirect: "error" } as const;
  const response = await fetch(urlAt(bridge, `bridge?nonce=${nonce}`), options);
  if (response.status >= 500) throw new Error("the bridge has no node");
  // An older bridge at the page's address answers 404, and serves the page all the same.
  if (bridge === HOME) return;
  const { proof } = (await response.json()) as { proof: string };
  if (!(await isSigned(`chat bridge proof v1\n${bridge}\n${nonce}`, proof))) throw new Error("wrong proof");
  provenAt.set(bridge, askedAt);
}

async function isSigned(text: string, signature: string): Promise<boolean> {
  const bytes = (base64: string) => Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
  const publicKey = await crypto.subtle.importKey("raw", bytes(key), "Ed25519", false, ["verify"]);
  return crypto.subtle.verify("Ed25519", publicKey, bytes(signature), new TextEncoder().encode(text));
}

/** All bridges serve the chat below the same path. */
export function urlAt(bridge: Bridge, path: string): string {
  return bridge + serverUrl(path).slice(HOME.length);
}
