/** Keeps a view current that shows messages outside their room. Every such view uses this. */
import { createEffect, onCleanup, untrack } from "solid-js";
import type { ListChange, ListedMessage } from "../../machine/model/listChanges";
import { findRoom, type State } from "../../machine/model/state";
import { getsLiveEvents } from "../../machine/model/subscriptions";
import { changesSince } from "../../machine/panels/changesSince";
import { useRefresh } from "./useRefresh";

/** The pause before a list is loaded again, so that a burst of changes causes one request. */
export const RELOAD_WAIT_MS = 300;

/** The node reports no changes of rooms that the session has not joined, so a list with their messages asks this often. */
export const UNJOINED_REFRESH_MS = 30_000;

interface LiveView {
  messages: () => ListedMessage[];
  /** Changes the view's copies at once. Copies in the web app's state are changed already. */
  apply?: (change: ListChange) => void;
  /** Asks the node again, because only it knows whether an edited message still belongs in the list. */
  reload: () => void;
}

/** Returns the function that reloads the view after a short pause. */
export function useListChanges(state: State, view: LiveView): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const reloadSoon = () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      view.reload();
    }, RELOAD_WAIT_MS);
  };
  onCleanup(() => clearTimeout(timer));

  const onChange = (change: ListChange) => {
    if (change.kind === "unknown") return reloadSoon();
    const isConcerned =
      change.kind === "edited" ? ({ id }: ListedMessage) => id === change.id : change.covers;
    if (!view.messages().some(isConcerned)) return;
    view.apply?.(change);
    reloadSoon();
  };
  let position = untrack(() => state.listChanges);
  createEffect(() => {
    const changes = changesSince(position);
    position = state.listChanges;
    untrack(() => changes.forEach(onChange));
  });

  // Without a message's time, a notice of expiry does not tell whether the message is gone.
  const hearsChanges = ({ room, ts }: ListedMessage) =>
    ts !== undefined && getsLiveEvents(findRoom(state, room));
  useRefresh(state, reloadSoon, () => (view.messages().every(hearsChanges) ? null : UNJOINED_REFRESH_MS));
  return reloadSoon;
}
