/** Signs the user out in this browser. */
import { signOut } from "../machine/session/session";
import type { State } from "../machine/model/state";
import type { ClientFrame } from "../protocol/frames";
import { bridgeUrl } from "../transport/bridges";
import { clearPass } from "./files/pass";
import { saveFormerUser } from "./formerUser";
import type { Chat } from "./runtime";

/**
 * Returns whether the user loses something by signing out: guests can lose their name and their direct conversations,
 * and any user loses unsent texts.
 */
export function losesBySigningOut({ isMember, outbox, lists }: State): boolean {
  return !isMember || outbox.length + lists.unsent.length > 0;
}

/** Signs the user out at once. If the user is a member, the server also revokes this device's token. */
export function signOutHere({ state, run }: Chat): void {
  if (state.isMember && state.token !== null) endToken(state.token);
  saveFormerUser(null);
  clearPass();
  run(signOut);
}

/**
 * Revokes a token with a separate HTTP request, because the page's main connection closes before the server could
 * answer.
 */
export function endToken(token: string): void {
  const frames: ClientFrame[] = [{ type: "user_join", token, brief: true }, { type: "sign_out" }];
  const options = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    // `keepalive` lets the request finish even if the user closes the page now.
    keepalive: true,
    body: JSON.stringify(frames),
  };
  const request = bridgeUrl("send").then((url) => fetch(url, options));
  // If the request fails, the token stays valid. The user can still revoke the token from another device.
  request.catch(() => undefined);
}
