import { createEffect } from "solid-js";
import { useChat } from "../context";
import { useMatches } from "./useOnDemand";

/** Like `useMatches`. The returned function runs an action once the matches are there, unless the user types on. */
export function useSettledMatches(typed: () => string): (action: () => void) => void {
  const { state } = useChat();
  const isSearching = useMatches(typed);
  let waiting: { text: string; action: () => void } | null = null;
  createEffect(() => {
    const searches = isSearching();
    const text = typed();
    if (waiting?.text !== text || state.connection.phase !== "up") waiting = null;
    if (searches || !waiting) return;
    queueMicrotask(waiting.action);
    waiting = null;
  });
  return (action) => {
    if (isSearching()) waiting = { text: typed(), action };
    else action();
  };
}
