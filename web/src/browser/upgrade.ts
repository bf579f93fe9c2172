/**
 * Reloads the web app after an upgrade of the bridge, which no longer has the files that the old version loads on
 * demand, and when the chat has a new bridge or a new address. It waits for a moment at which a reload loses nothing
 * and interrupts nobody.
 */
import { createEffect, createRoot, on } from "solid-js";
import type { State } from "../machine/model/state";
import { NAMESPACE, serverUrl } from "../transport/address";
import { learnBridges, otherBridges, returnFilesHome } from "../transport/bridges";
import type { Chat } from "./runtime";
import { endToken } from "./signOut";
import { forgetToken, loadSavedState } from "./storage";

/** The tab counts as unused after this time without a key, a touch or the wheel. */
const IDLE_MS = 5000;
const RETRY_MS = 1000;
const TIMEOUT_MS = 15_000;
/** How often an open tab asks for the bridges' names, and whether its own address answers again. */
const CHECK_EVERY_MS = 300_000;

export function reloadAfterUpgrades({ state, run }: Chat): void {
  // The name of the first script contains a hash of all the web app's code.
  const version = document.querySelector("script[type=module]")?.getAttribute("src") ?? "";
  // The security policy of an open document cannot change.
  const admitted = otherBridges();
  let usedAt = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const whenSafe = (isReady: () => boolean, act: () => void, isBroken = false) => {
    clearTimeout(timer);
    const isReading = state.rooms.some((room) => room.name === state.current && !room.reading.following);
    const isUnused = document.hidden || (Date.now() - usedAt > IDLE_MS && !isReading);
    if (state.connection.phase === "up" && (isBroken || isUnused) && isAllSaved(state) && isReady()) act();
    else timer = setTimeout(() => whenSafe(isReady, act), RETRY_MS);
  };
  const reload = () => {
    if (isFirstReload([version, ...otherBridges()].join(" "))) location.reload();
    else run((context) => context.showToast("The web app is out of date. Reload it.", "warn"));
  };
  // The new address has another storage.
  const hasNothingUnsent = () => state.outbox.length === 0 && loadSavedState().drafts.size === 0;
  const moveTo = (address: string) => {
    // The former address may pass to a stranger, who could read what is stored for it.
    if (state.isMember && state.token !== null) {
      endToken(state.token);
      forgetToken(state.token);
    }
    location.replace(address + location.hash);
  };
  const check = async (isBroken: boolean) => {
    const served = await fetchServed().catch(() => null);
    if (served === null) return;
    if ("movedTo" in served) return whenSafe(hasNothingUnsent, () => moveTo(served.movedTo), isBroken);
    if (served.hasNode) learnBridges(new DOMParser().parseFromString(served.html, "text/html"));
    const hasNewName = otherBridges().some((bridge) => !admitted.includes(bridge));
    if (hasNewName || !served.html.includes(version)) whenSafe(() => true, reload, isBroken);
    return served.hasNode;
  };

  for (const type of ["keydown", "pointerdown", "wheel"])
    addEventListener(type, () => (usedAt = Date.now()), { capture: true, passive: true });
  // Vite reports each part that fails to load.
  addEventListener("vite:preloadError", () => void check(true));
  // An upgrade ends the connection. A copy that the service worker has served may be old from its start.
  let connections = navigator.serviceWorker?.controller ? 1 : 0;
  const isUp = () => state.connection.phase === "up";
  createRoot(() => createEffect(on(isUp, (up) => up && connections++ > 0 && void check(false))));
  setInterval(async () => isUp() && (await check(false)) && returnFilesHome(), CHECK_EVERY_MS);
}

/** Returns what the web app's own address serves now, or null if that is something else. */
async function fetchServed(): Promise<{ html: string; hasNode: boolean } | { movedTo: string } | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(location.pathname, { cache: "no-cache", redirect: "manual", signal });
  if (response.type === "opaqueredirect") {
    // A script cannot see where a redirect leads, and a proxy may redirect to its own sign-in.
    const bridge = await fetch(serverUrl("bridge"), { redirect: "error", signal });
    const { moved_to: movedTo } = (await bridge.json()) as { moved_to?: string };
    return movedTo?.startsWith("http") ? { movedTo } : null;
  }
  const html = await response.text();
  // A proxy may answer with a page of its own.
  const isChat = response.ok && html.includes('<div id="app">');
  return isChat ? { html, hasNode: !response.headers.has("chat-no-node") } : null;
}

/** Returns whether the browser's storage has all that the user has written, and no dialog is open. */
function isAllSaved(state: State): boolean {
  const saved = loadSavedState();
  const drafts = new Set(["", ...saved.drafts.values()]);
  const fields = document.querySelectorAll<HTMLInputElement>(
    "textarea, input:not([type=checkbox], [type=radio])",
  );
  return (
    state.overlay.kind === "none" &&
    // A composer with files objects to this event.
    dispatchEvent(new Event("beforeunload", { cancelable: true })) &&
    saved.token === state.token &&
    Array.from(fields).every((field) => drafts.has(field.value)) &&
    state.rooms.every(({ draft }) => drafts.has(draft.text) && (draft.editing ?? draft.replyTo) === null) &&
    state.outbox.every((entry) => saved.outbox.some(({ nonce }) => nonce === entry.nonce))
  );
}

/**
 * Notes that this tab reloads from this version, and returns whether it has not done so before. A cache, or bridges of
 * two versions behind one address, could otherwise make it reload without end.
 */
function isFirstReload(version: string): boolean {
  const key = `${NAMESPACE}reloaded.${version}`;
  try {
    if (sessionStorage.getItem(key) !== null) return false;
    sessionStorage.setItem(key, "");
    return true;
  } catch {
    return false;
  }
}
