/** The cookie with which the browser reads files, because an `<img>` or a link cannot send a token. */
import { createSignal } from "solid-js";
import type { State } from "../../machine/model/state";
import { serverUrl } from "../../transport/address";
import { currentBridge, HOME, watchSilence } from "../../transport/bridges";

/** Many files fail at once, and they share one request for a new cookie within this time. */
const RENEW_PAUSE_MS = 5000;
const TIMEOUT_MS = 15_000;

const [holder, setHolder] = createSignal<string | null>(null);
let last: { uid: string; at: number; done: Promise<void> } | null = null;

/** Returns whether the user's files can be loaded. The first call asks for the cookie. */
export function hasPass(state: State): boolean {
  if (currentBridge() !== HOME) return state.me !== null;
  if (state.me !== null && last?.uid !== state.me.uid) void renewPass(state);
  return holder() === state.me?.uid;
}

/** Resolves after a failure too: open rooms need no cookie, and any other file then reports the problem itself. */
export function renewPass({ me, token }: State): Promise<void> {
  if (me === null || currentBridge() !== HOME) return Promise.resolve();
  const { uid } = me;
  if (last?.uid === uid && Date.now() - last.at < RENEW_PAUSE_MS) return last.done;
  const request = fetch(serverUrl("files/pass"), {
    method: "POST",
    headers: { Authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).finally(watchSilence(HOME));
  const finish = () => void (last?.uid === uid && setHolder(uid));
  last = { uid, at: Date.now(), done: request.then(finish, finish) };
  return last.done;
}

export function clearPass(): void {
  last = null;
  const finish = () => last === null && setHolder(null);
  fetch(serverUrl("files/pass"), { method: "DELETE", keepalive: true }).then(finish, finish);
}
