/**
 * Keeps the sign-in code from an opened link, such as an invitation, until the user has used or declined it. So the
 * user can reload the page without losing the code. Only this tab can read it.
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
    // The browser's storage can be full or forbidden. The page then forgets the code at the next reload.
  }
}
