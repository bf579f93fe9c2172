/**
 * Remembers the guest account that a person used in this browser before signing in to another account. The browser
 * keeps the guest's token for 30 days, after which the server no longer accepts it.
 */
import { NAMESPACE } from "../transport/address";
import { saveValue } from "./storage";

const KEY = "former";
const KEPT_MS = 30 * 24 * 3600 * 1000;

export interface FormerUser {
  name: string;
  token: string;
}

/** Returns the saved guest account, or null if there is none or if it was saved more than 30 days ago. */
export function loadFormerUser(): FormerUser | null {
  try {
    const saved = JSON.parse(localStorage.getItem(NAMESPACE + KEY) ?? "null") as
      (Partial<FormerUser> & { until?: unknown }) | null;
    const { name, token, until } = saved ?? {};
    const isValid = typeof name === "string" && typeof token === "string" && typeof until === "number";
    return isValid && Date.now() < until ? { name, token } : null;
  } catch {
    return null;
  }
}

export function saveFormerUser(user: FormerUser | null): void {
  saveValue(KEY, user && JSON.stringify({ ...user, until: Date.now() + KEPT_MS }));
}
