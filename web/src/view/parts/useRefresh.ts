/** Keeps a view current whose content the node sends only on request. */
import { createEffect, createMemo, on, onCleanup } from "solid-js";
import { hasNode, type State } from "../../machine/model/state";

/**
 * Calls `reload` after connecting, and every `everyMs` milliseconds unless that is null. A hidden tab does neither, and
 * reloads when it is shown again.
 */
export function useRefresh(state: State, reload: () => void, everyMs: () => number | null): void {
  const session = createMemo(() => (state.visible && hasNode(state) ? state.sessionCount : null));
  createEffect(on(session, (count) => count !== null && reload(), { defer: true }));
  const pauseMs = createMemo(everyMs);
  createEffect(() => {
    const ms = pauseMs();
    if (session() === null || ms === null) return;
    const timer = setInterval(reload, ms);
    onCleanup(() => clearInterval(timer));
  });
}
