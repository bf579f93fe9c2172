/** In a large chat, views say which people and rooms they need. */
import { createEffect, onCleanup } from "solid-js";
import { isSearching } from "../../machine/model/onDemand";
import { findTyped, showPerson } from "../../machine/session/onDemand";
import { useChat } from "../context";

/** Keeps the person's entry in the directory. */
export function usePerson(uid: () => string | null): void {
  const { state, run } = useChat();
  createEffect(() => {
    const shown = state.onDemand.lacksPeople && state.onDemand.round > 0 && uid();
    if (shown) run(showPerson, shown);
  });
}

/**
 * Adds the people and rooms that begin with the typed text to those that the web app knows. Returns whether that is
 * under way: until then, the best match may be somebody with a similar name.
 */
export function useMatches(typed: () => string): () => boolean {
  const { state, run } = useChat();
  const isLarge = () => state.onDemand.lacksPeople || state.onDemand.lacksRooms;
  createEffect(() => isLarge() && run(findTyped, typed()));
  onCleanup(() => isLarge() && run(findTyped, ""));
  return () => state.connection.phase === "up" && isSearching(state.onDemand, typed());
}
