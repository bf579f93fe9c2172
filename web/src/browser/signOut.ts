/** Signs the user out in this browser. */
import { reportUnrevoked, signOut } from "../machine/session/session";
import type { State } from "../machine/model/state";
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { bridgeUrl } from "../transport/bridges";
import { clearPass } from "./files/pass";
import { saveFormerUser } from "./formerUser";
import type { Chat } from "./runtime";

const REVOKE_WAIT_MS = 10_000;

/**
 * Returns whether the user loses something by signing out: guests can lose their name and their direct conversations,
 * any user loses unsent texts, and a browser that gets notifications loses them.
 */
export function losesBySigningOut(state: State): boolean {
  return !state.isMember || state.outbox.length + state.lists.unsent.length > 0 || getsPush(state);
}

/** Returns whether this browser is one of the user's notification devices. */
export function getsPush({ alerts }: State): boolean {
  return alerts.targets.some(({ id }) => id === alerts.push?.id);
}

/** Signs the user out at once. If the user is a member, the server also revokes this device's token. */
export function signOutHere({ state, run }: Chat): void {
  if (state.isMember && state.token !== null)
    void endToken(state.token).then((isRevoked) => isRevoked || run(reportUnrevoked));
  saveFormerUser(null);
  clearPass();
  run(signOut);
}

/**
 * Revokes a token with a separate HTTP request, because the web app's main connection closes before the server could
 * answer. Returns false if the token may still work.
 */
export async function endToken(token: string): Promise<boolean> {
  const frames: ClientFrame[] = [{ type: "user_join", token, brief: true }, { type: "sign_out" }];
  const options = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    // `keepalive` lets the request finish even if the user closes the tab now.
    keepalive: true,
    body: JSON.stringify(frames),
  };
  const response = await bridgeUrl("send")
    .then((url) => fetch(url, { ...options, signal: AbortSignal.timeout(REVOKE_WAIT_MS) }))
    .catch(() => undefined);
  const answer = (await response?.json().catch(() => undefined)) as { frames?: ServerFrame[] } | undefined;
  return answer?.frames?.some(({ type }) => type === "ok") === true;
}
