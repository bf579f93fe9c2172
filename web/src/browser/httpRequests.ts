/**
 * Sends requests that work without signing in first.
 *
 * They go over separate HTTP requests, because the web app's main connection may be signed in to a different account.
 * That account stays signed in until the person at the browser agrees to switch accounts.
 */
import type { CodeQuestion } from "../machine/model/codeQuestion";
import type { ClientFrame, Frame, ServerFrame } from "../protocol/frames";
import { parseFrame } from "../protocol/parseFrame";
import { bridgeUrl } from "../transport/bridges";
import { noAnswerTo } from "../machine/model/noAnswer";

/** The web app aborts a request after this time. The server itself answers within ten seconds. */
const TIMEOUT_MS = 15_000;

export type Answer<T extends ServerFrame["type"]> = Frame<T> | Frame<"error">;

/** `asked` is set if the sign-in lacks only the right code of two-factor authentication. */
type Refusal = Frame<"error"> & { asked?: CodeQuestion | undefined };
export type SignedIn = Frame<"session"> | Refusal;

/** Asks for the team's name, which the form for a code and the sign-in page show. */
export function lookUpTeam(): Promise<Answer<"team">> {
  return ask("team", [{ type: "team" }]);
}

/** Signs in as the user of an earlier session, and returns the new session. */
export function signInAgain(token: string): Promise<Answer<"session">> {
  return signIn({ type: "user_join", token }, null);
}

export function signIn(join: ClientFrame, oneTimeCode: ClientFrame | null): Promise<SignedIn> {
  const frames = oneTimeCode ? [oneTimeCode, join] : [join];
  // `quit` at once ends the session that this request opens. The web app then signs in on its main connection with the
  // returned token.
  return ask("session", [...frames, { type: "quit" }], frames.length - 1);
}

/** Sends the frames, and returns the answer to the one at `index`. */
export async function ask<T extends ServerFrame["type"]>(
  type: T,
  frames: ClientFrame[],
  index = 0,
): Promise<Frame<T> | Refusal> {
  try {
    const response = await fetch(await bridgeUrl("send"), {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      cache: "no-store",
      signal: AbortSignal.timeout(TIMEOUT_MS),
      body: JSON.stringify(frames),
    });
    const body = (await response.json()) as { frames?: unknown[]; second_factor_needed?: unknown };
    // If the server refuses the first frame, the body may be the error itself, and not a list of answers.
    const answer = parseFrame(body.frames?.[index] ?? body);
    const asked = parseFrame(body.second_factor_needed);
    if (answer?.type === "error")
      return { ...answer, asked: asked?.type === "second_factor_needed" ? asked : undefined };
    if (answer?.type === type) return answer as Answer<T>;
  } catch {
    // The request has failed. The function returns the error below, which the dialog shows.
  }
  return noAnswerTo(frames[index] as ClientFrame);
}
