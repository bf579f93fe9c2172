/**
 * The token in a notification's link, which acknowledges its pages without a sign-in. Opening the link only shows a
 * button, because mail scanners and previews open links too.
 */
import { createSignal } from "solid-js";
import { asSentence } from "../text/sentence";
import { NAMESPACE } from "../transport/address";
import { findBridge, HOME, urlAt } from "../transport/bridges";

/** The token outlasts a reload, such as the one after an upgrade. */
const STORAGE_KEY = `${NAMESPACE}ack`;

/** A bridge waits 12 s for a node. */
const ANSWER_WAIT_MS = 15_000;

interface AckResult {
  /** After `failed`, another attempt may succeed. */
  outcome: "done" | "refused" | "failed";
  text: string;
}

const [token, setToken] = createSignal(load());
export const ackToken = token;

/** The outcome of the last attempt, until the next link is opened or the bar is closed. */
const [result, setResult] = createSignal<AckResult>();
export const ackResult = result;

/** Keeps the token of a hash such as `#ops&ack=TOKEN`, and returns the hash without it. */
export function takeAckToken(hash: string): string {
  const found = /[#&]ack=([\w.-]*)$/.exec(hash);
  if (!found) return hash;
  keepAckToken(found[1] ?? "");
  return hash.slice(0, found.index);
}

/** Takes the token of a pushed notification that the user has clicked while this tab was open, signed in or not. */
export function listenForAckTokens(): void {
  navigator.serviceWorker?.addEventListener("message", ({ data }: MessageEvent<{ ack?: unknown } | null>) => {
    if (typeof data?.ack === "string") keepAckToken(data.ack);
  });
}

function keepAckToken(kept: string): void {
  setToken(kept);
  setResult(undefined);
  try {
    if (kept === "") sessionStorage.removeItem(STORAGE_KEY);
    else sessionStorage.setItem(STORAGE_KEY, kept);
  } catch {
    // The browser may forbid storage. The button then lasts until a reload.
  }
}

export function forgetAckLink(): void {
  keepAckToken("");
}

export async function acknowledgeByLink(): Promise<void> {
  const sent = token();
  const answer = await sendAckToken(sent);
  // The user may have opened the next notification meanwhile.
  if (token() !== sent && token() !== "") return;
  if (answer.outcome !== "failed") forgetAckLink();
  setResult(answer);
}

/** Sends the token to a bridge that has a node. */
async function sendAckToken(sent: string): Promise<AckResult> {
  try {
    const url = urlAt((await findBridge()) ?? HOME, "ack");
    const signal = AbortSignal.timeout(ANSWER_WAIT_MS);
    const response = await fetch(url, { method: "POST", body: sent, redirect: "error", signal });
    // A proxy may answer with its own page, even with status 200.
    if (!response.headers.get("content-type")?.startsWith("text/plain"))
      return { outcome: "failed", text: `The server has answered with status ${response.status}.` };
    const text = asSentence(await response.text());
    if (response.ok) return { outcome: "done", text };
    return { outcome: response.status === 403 ? "refused" : "failed", text };
  } catch {
    return { outcome: "failed", text: "The chat cannot be reached." };
  }
}

function load(): string {
  try {
    return sessionStorage.getItem(STORAGE_KEY) ?? "";
  } catch {
    return "";
  }
}
