/** Sends the requests that contain a sign-in code, such as the code in an invitation. */
import type { ClientFrame } from "../protocol/frames";
import { ask, signIn, type Answer, type SignedIn } from "./httpRequests";

/** Asks the server what a sign-in code is for, such as an invitation to the chat. This does not use up the code. */
export function lookUpCode(ticket: string): Promise<Answer<"ticket">> {
  return ask("ticket", [{ type: "ticket", ticket }]);
}

/** Signs in with a sign-in code, and returns the new session. */
export function redeemCode(
  ticket: string,
  choice: { name?: string; password?: string },
  oneTimeCode: ClientFrame | null,
): Promise<SignedIn> {
  return signIn({ type: "user_join", ticket, ...choice }, oneTimeCode);
}

/**
 * Accepts an invitation. A team's link is also the address that members open on their next device, so a member's name
 * with its password signs in, and leaves the invitation unused.
 */
export async function joinOrSignIn(
  ticket: string,
  name: string,
  password: string,
  oneTimeCode: ClientFrame | null,
): Promise<SignedIn> {
  const joined = await redeemCode(ticket, { name, password }, oneTimeCode);
  if (joined.type !== "error" || !joined.member) return joined;
  const signedIn = await signIn({ type: "user_join", name, password }, oneTimeCode);
  if (signedIn.type !== "error" || signedIn.code !== "bad_password" || signedIn.asked) return signedIn;
  const other = joined.suggestion ?? "another name";
  // The password may have been right, because an erased account keeps its name and takes no password.
  return {
    ...joined,
    message: `The name ${name} is taken, and this password does not sign in to it. For a new account, take ${other}.`,
  };
}

/**
 * Lets an account read the direct conversations of a guest. `token` belongs to the account, and `guestToken` to the
 * guest. Both are the same person, who chatted as a guest in this browser before signing in to the account.
 */
export function takeConversations(token: string, guestToken: string): Promise<Answer<"ok">> {
  const request: ClientFrame = { type: "former_user", token: guestToken };
  return ask("ok", [{ type: "user_join", token, brief: true }, request, { type: "quit" }], 1);
}
