/** The requests of single sign-on. A cookie that the web app cannot read tells the bridge who has signed on. */
import { isObject } from "../protocol/checks";
import type { Frame } from "../protocol/frames";
import { parseFrame } from "../protocol/parseFrame";
import { serverUrl } from "../transport/address";

/** The bridge itself gives up on its node after twelve seconds. */
const TIMEOUT_MS = 20_000;

export interface Provider {
  /** The word in "Sign in with …". */
  label: string;
  /** Where the browser goes to sign on. */
  start: string;
}

/** The identity of a person whom the chat does not know yet: a new member, a member with a password, or a guest. */
export type Choice = { name: string; password?: string; code?: string } | { token: string };

export type Finished =
  { type: "token"; token: string } | { type: "new"; name: string; isTaken: boolean } | Refusal;

/** `needsCode` is set if the choice lacks only the right code of two-factor authentication. */
export type Refusal = Frame<"error"> & { needsCode?: boolean };

/** Returns the provider, null if the chat has no single sign-on, or undefined if the bridge did not answer. */
export async function fetchProvider(): Promise<Provider | null | undefined> {
  try {
    // With `optional`, a bridge without sign-on answers 204. Browsers log each 404 as an error.
    const response = await fetch(serverUrl("signon?optional"), { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (response.status === 204 || response.status === 404) return null;
    const { label, start } = (await response.json()) as Record<string, unknown>;
    if (typeof label !== "string") return undefined;
    const isUrl = typeof start === "string" && /^https?:\/\//.test(start);
    return { label, start: isUrl ? start : serverUrl("signon/start") };
  } catch {
    return undefined;
  }
}

export async function finishSignOn(choice?: Choice): Promise<Finished> {
  try {
    const response = await fetch(serverUrl("signon/finish"), {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      signal: AbortSignal.timeout(TIMEOUT_MS),
      body: JSON.stringify(choice ?? {}),
    });
    const body: unknown = await response.json();
    const frame = parseFrame(body);
    if (frame?.type === "error") return frame;
    const { token, name, taken, code_needed: why } = isObject(body) ? body : {};
    if (typeof why === "string")
      return { type: "error", code: "bad_password", message: why, needsCode: true };
    if (typeof token === "string") return { type: "token", token };
    if (typeof name === "string") return { type: "new", name, isTaken: taken === true };
  } catch {
    // The error below covers this.
  }
  return { type: "error", code: "unavailable", message: "The server did not answer. Please try again." };
}
