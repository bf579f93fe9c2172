/**
 * The token in a notification's link, which acknowledges or snoozes its pages without a sign-in. Opening the link only
 * shows buttons, because mail scanners and previews open links too.
 */
import { createSignal } from "solid-js";
import { asSentence } from "../text/sentence";
import { NAMESPACE } from "../transport/address";
import { findBridge, HOME, urlAt } from "../transport/bridges";

/** The token outlasts a reload, such as the one after an upgrade. */
const STORAGE_KEY = `${NAMESPACE}ack`;

/** A bridge waits 12 s for a node. */
const ANSWER_WAIT_MS = 15_000;

/** The bridge's paths that take a token. */
export type LinkAction = "ack" | "snooze";

const FAILURES = { ack: "Not acknowledged.", snooze: "Not snoozed." };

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

/** A token is `UID.DEVICE.SENT.PAGES.MAC`, and that of a test has no pages. */
export function linkHasPages(): boolean {
  return Boolean(token().split(".")[3]);
}

export async function answerByLink(action: LinkAction): Promise<void> {
  const sent = token();
  const answer = await sendAckToken(action, sent);
  // The user may have opened the next notification meanwhile.
  if (token() !== sent && token() !== "") return;
  const isDone = answer.outcome === "done";
  // A page that cannot be snoozed can still be acknowledged.
  if (isDone || (answer.outcome === "refused" && action === "ack")) forgetAckLink();
  setResult(isDone ? answer : { ...answer, text: `${FAILURES[action]} ${answer.text}` });
}

/** Sends the token to a bridge that has a node. */
async function sendAckToken(action: LinkAction, sent: string): Promise<AckResult> {
  try {
    const url = urlAt((await findBridge()) ?? HOME, action);
    const signal = AbortSignal.timeout(ANSWER_WAIT_MS);
    const response = await fetch(url, { method: "POST", body: sent, redirect: "error", signal });
    if (action === "snooze" && [404, 405].includes(response.status))
      return { outcome: "failed", text: "The server is too old for this: it needs an upgrade." };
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
