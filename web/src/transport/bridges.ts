/**
 * The bridges that the web app can use: the one at its own address, and those with a name of their own. A machine
 * without power refuses nothing, so the web app asks all of them at once instead of waiting for an error.
 *
 * A name may have passed to a stranger. So the web app sends nothing but a random nonce there, until the bridge has
 * signed the nonce and that name with the chat's key. `src/web/addresses/` is the other side.
 */
import { createSignal } from "solid-js";
import { isFitter, parseFitness, stepsBelowFit, type Fitness } from "../protocol/fitness";
import { CONNECT_TIMEOUT_MS } from "../protocol/limits";
import { serverUrl } from "./address";

/** The web app's own address wins if it answers within this time, and then no other bridge is asked. */
const HEAD_START_MS = 300;
/** The bridge of a connection that has failed starts this late. */
const PENALTY_MS = 2000;
/** An unfit bridge's answer is held back this long for each step below fit, so that a fitter bridge can overtake it. */
const UNFIT_STEP_MS = 600;
/** A tab that wakes from sleep must not trust an old proof. */
const PROOF_LASTS_MS = 60_000;
/** A file that makes no progress for this long moves the web app's files to another bridge. */
export const FILE_SILENCE_MS = 4000;
/** A slow file looks like a silent one, and must get the time to finish somewhere. */
const FILE_MOVES_EVERY_MS = 30_000;

/** A bridge is named by its origin. */
export type Bridge = string;

export interface FoundBridge {
  bridge: Bridge;
  fitness: Fitness;
}

export const HOME: Bridge = new URL(serverUrl("./")).origin;

let key = "";
let others: Bridge[] = [];
const provenAt = new Map<Bridge, number>();
let filesMovedAt = 0;

/** The bridge for files and other single requests. */
export const [currentBridge, setCurrentBridge] = createSignal(HOME);

export const otherBridges = (): Bridge[] => others;

/** Takes the chat's public key and the bridges' names from a document that has come from the web app's own address. */
export function learnBridges(served: Document): void {
  const listed = served.querySelector("meta[name=bridges]")?.getAttribute("content") ?? "";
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

/**
 * Returns the fittest bridge that answers quickly and has a node, or null. One of the `suspects` wins only if no other
 * bridge is quick, and then they take turns in their order.
 */
export async function findBridge(suspects: Bridge[] = []): Promise<Bridge | null> {
  const delayOf = (bridge: Bridge) => {
    if (suspects.includes(bridge)) return PENALTY_MS + suspects.indexOf(bridge) * HEAD_START_MS;
    return bridge === HOME ? 0 : HEAD_START_MS;
  };
  return (await race([HOME, ...others], delayOf))?.bridge ?? null;
}

/**
 * Returns one of `bridges` that is fitter than `than`, or null. The web app's own address comes last: if it is a shared
 * name, the connection may reach another machine than the question did.
 */
export function findFitterBridge(bridges: Bridge[], than: Fitness): Promise<FoundBridge | null> {
  return race(bridges, (bridge) => (bridge === HOME && bridges.length > 1 ? PENALTY_MS : 0), than);
}

/** Moves the files back to the web app's own address, if the bridge there is fit. */
export async function returnFilesHome(): Promise<void> {
  if (currentBridge() !== HOME && (await race([HOME], () => 0))?.fitness === "fit") setCurrentBridge(HOME);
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
  if (found !== null && silent === currentBridge()) setCurrentBridge(found.bridge);
}

async function race(
  bridges: Bridge[],
  delayOf: (bridge: Bridge) => number,
  than: Fitness = "no_node",
): Promise<FoundBridge | null> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), CONNECT_TIMEOUT_MS);
  const enter = async (bridge: Bridge) => {
    await pause(delayOf(bridge));
    const fitness = await probe(bridge, over.signal);
    if (!isFitter(fitness, than)) throw new Error("the bridge is not fit enough");
    await pause(stepsBelowFit(fitness) * UNFIT_STEP_MS);
    return { bridge, fitness };
  };
  const winner = await Promise.any(bridges.map(enter)).catch(() => null);
  clearTimeout(timer);
  over.abort();
  return winner;
}

async function pause(ms: number): Promise<void> {
  if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
}

/** Resolves if the bridge has a node and, under another name than the web app's, proves that it is the chat's. */
async function probe(bridge: Bridge, signal: AbortSignal): Promise<Fitness> {
  if (bridge !== HOME && !others.includes(bridge)) throw new Error("the chat has forgotten this name");
  const askedAt = Date.now();
  const nonce = crypto.getRandomValues(new Uint32Array(4)).join("-");
  const options = { signal, cache: "no-store", redirect: "error" } as const;
  const response = await fetch(urlAt(bridge, `bridge?nonce=${nonce}`), options);
  if (response.status >= 500) throw new Error("the bridge has no node");
  // The web app's own address is tried whatever it answers here, so that the user learns what is wrong with it.
  const { proof = "", fitness } = (await response.json().catch(() => ({}))) as {
    proof?: string;
    fitness?: string;
  };
  if (bridge === HOME) return parseFitness(fitness);
  if (!(await isSigned(`chat bridge proof v1\n${bridge}\n${nonce}`, proof))) throw new Error("wrong proof");
  provenAt.set(bridge, askedAt);
  return parseFitness(fitness);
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
