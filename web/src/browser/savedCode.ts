/**
 * Saves the sign-in code of an opened link, such as an invitation link, so that a reload does not lose the code. The
 * code stays until the user has used or declined it, and only this tab can read it.
 */
import { NAMESPACE } from "../transport/address";

const KEY = `${NAMESPACE}code`;

/** Returns the saved sign-in code, or an empty string if there is none. */
export function loadCode(): string {
  try {
    return sessionStorage.getItem(KEY) ?? "";
  } catch {
    return "";
  }
}

/** Saves the sign-in code; an empty string deletes it. */
export function saveCode(code: string): void {
  try {
    sessionStorage.setItem(KEY, code);
  } catch {
    // The browser's storage can be full or blocked. The web app then forgets the code at the next reload.
  }
}
