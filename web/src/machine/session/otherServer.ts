/**
 * Keeps the token and the offline copy while another server answers in place of the user's chat. Only a revocation deletes
 * them. `tests/cases/token-verdicts.json` has the rule, which the terminal client shares.
 */
import type { Frame } from "../../protocol/frames";
import { newSignInForm, type Obstacle, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { dropConnection, endConnection, reconnect } from "./connection";

type TokenVerdict = "revoked" | "other_chat" | "unknown_account";

/** How nodes begin to refuse a token that their secret has not signed. */
const OTHER_SECRET = /^this token belongs to another chat/i;

/** Judges the answer to a sign-in with the token. Returns null if the answer says nothing against the token. */
function judgeToken(state: State, answer: Frame<"error" | "session">): TokenVerdict | null {
  // An open chat that has the secret, but not the account, lets a member in as a guest.
  if (answer.type === "session")
    return state.isMember && answer.guest && answer.uid === state.me?.uid ? "unknown_account" : null;
  if (answer.code !== "bad_token" && answer.code !== "forbidden") return null;
  if (answer.code === "bad_token" && OTHER_SECRET.test(answer.message)) return "other_chat";
  return answer.retry_after_ms === undefined ? "revoked" : "unknown_account";
}

/** Leaves a server that does not know the token, and tries again later. Returns whether it has done so. */
export function leaveOtherServer(context: UpdateContext, answer: Frame<"error" | "session">): boolean {
  const kind = judgeToken(context.state, answer);
  if (kind === null || kind === "revoked") return false;
  dropConnection(context);
  context.state.connection.obstacle = { kind };
  return true;
}

/** Leaves a server that is too old, and tries again later, at another bridge if there is one. */
export function leaveOldServer(context: UpdateContext, message: string): void {
  const { state } = context;
  dropConnection(context);
  state.connection.obstacle = { kind: "too_old", message };
  if (state.me === null) state.signInForm.problem = message;
}

export function isOtherServer(obstacle: Obstacle | null): boolean {
  return obstacle?.kind === "other_chat" || obstacle?.kind === "unknown_account";
}

/** Notes the status of what the web app's own address serves in place of the chat; null if it serves no such page. */
export function onErrorPage({ state: { connection } }: UpdateContext, status: number | null): void {
  if (connection.phase === "up" || (connection.obstacle && connection.obstacle.kind !== "error_page")) return;
  connection.obstacle = status === null ? null : { kind: "error_page", status };
}

/** Shows the sign-in page. Nothing is deleted until a sign-in as another account has succeeded. */
export function signInAtOtherServer(context: UpdateContext): void {
  const { state } = context;
  const { me, name, token } = state;
  endConnection(context, "");
  state.keptSignIn = { me, name, token };
  state.formerUid = me?.uid ?? null;
  state.signInForm = newSignInForm(name ?? "");
  Object.assign(state, { me: null, name: null, token: null, overlay: { kind: "none" }, drawer: "none" });
}

export function returnToKeptSignIn(context: UpdateContext): void {
  const { state } = context;
  Object.assign(state, state.keptSignIn);
  Object.assign(state, { keptSignIn: null, formerUid: null, password: null, overlay: { kind: "none" } });
  reconnect(context);
}
