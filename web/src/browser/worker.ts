/** Registers the service worker, `public/notify.js`. Browsers allow one only over https and on `localhost`. */
import { NAMESPACE, serverUrl } from "../transport/address";

/** Resolves when the worker is active. Rejects if the browser allows none, or if the worker cannot be installed. */
export async function registerWorker(): Promise<ServiceWorkerRegistration> {
  // `register` waits for the browser's check for a new worker, which hangs while the web app's address is silent.
  const known = await findWorker();
  const registration = known?.active ? known : await navigator.serviceWorker.register(serverUrl("notify.js"));
  const worker = registration.active ? null : (registration.installing ?? registration.waiting);
  // `navigator.serviceWorker.ready` would wait forever after a failed installation.
  while (worker && worker.state !== "activated") {
    if (worker.state === "redundant") throw new Error("the page's files could not be saved");
    await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
  }
  return registration;
}

/** Runs one `act` at a time for each lock, among all tabs and the worker. */
export function inTurn<T>(lock: "push" | "notifications", act: () => Promise<T>): Promise<T> {
  return "locks" in navigator ? navigator.locks.request(NAMESPACE + lock, act) : act();
}

/** Returns this chat's worker if it has one. A chat at a shorter path of the same host has another. */
export async function findWorker(): Promise<ServiceWorkerRegistration | undefined> {
  const registration = await navigator.serviceWorker?.getRegistration().catch(() => undefined);
  return registration?.scope === serverUrl("./") ? registration : undefined;
}
