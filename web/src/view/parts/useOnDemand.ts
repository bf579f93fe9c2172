/** In a large chat, views say which people and rooms they need. */
import { createEffect, onCleanup } from "solid-js";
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

/** Adds the people and rooms that begin with the typed text to those that the page knows. */
export function useMatches(typed: () => string): void {
  const { state, run } = useChat();
  const isLarge = () => state.onDemand.lacksPeople || state.onDemand.lacksRooms;
  createEffect(() => isLarge() && run(findTyped, typed()));
  onCleanup(() => isLarge() && run(findTyped, ""));
}
