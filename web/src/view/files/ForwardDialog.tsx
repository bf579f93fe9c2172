/** Asks where to forward a message. Its words and copies of its files then wait in that room's composer. */
import { createMemo, createSignal, For, onMount, Show, untrack, type JSX } from "solid-js";
import { uploadsOf } from "../../browser/files/uploads";
import { forwardWords } from "../../machine/files/forwarding";
import { findShownMessage } from "../../machine/messages/composer";
import { currentRoom, placeName } from "../../machine/model/state";
import { attachmentsOf } from "../../text/fileLinks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, useClose } from "../parts/accountParts";
import { useSettledMatches } from "../parts/useSettledMatches";
import { findPlaces } from "../search/switcherItems";

const SHOWN_MAX = 50;

export function ForwardDialog(props: { id: string; to: string }): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  const close = useClose();
  const [typed, setTyped] = createSignal(untrack(() => props.to));
  const name = () => typed().trim().replace(/^#/, "").toLowerCase();
  const whenSettled = useSettledMatches(typed);
  const places = createMemo(() => findPlaces(state, typed()).map(({ room }) => room));
  const forward = (place: string | undefined) => {
    if (place === undefined) return;
    const message = findShownMessage(state, props.id);
    close();
    if (!message || message.deleted)
      return run((context) => context.showToast("The message was deleted.", "warn"));
    const files = attachmentsOf(message.id, message.text);
    let isPlaced = false;
    run((context) => (isPlaced = forwardWords(context, message, place)));
    const room = currentRoom(state);
    if (isPlaced && room && files.length > 0) uploadsOf(chat).add(room, files);
  };
  const exact = () => places().find((place) => place.toLowerCase() === name());
  const forwardToBest = () => forward(places()[0]);
  // `/forward ROOM` has named the place already.
  onMount(() => queueMicrotask(() => untrack(() => forward(exact()))));
  return (
    <AccountDialog title="Forward the message">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          whenSettled(forwardToBest);
        }}
      >
        <label for="forward-to" class="mb-1.5 block text-sm font-medium">
          Room or person
        </label>
        <input
          id="forward-to"
          class="field w-full px-3.5 py-2"
          autofocus
          autocapitalize="none"
          autocomplete="off"
          spellcheck={false}
          value={typed()}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </form>
      <ul
        aria-label="Rooms and people"
        class="-mx-2 mt-3 max-h-[35vh] overflow-y-auto empty:hidden low:max-h-none"
      >
        <For each={places().slice(0, SHOWN_MAX)}>
          {(place) => (
            <li>
              <button
                class="remote w-full truncate rounded-lg px-2 py-1.5 text-left hover:bg-hover pointer-coarse:min-h-11"
                onClick={() => forward(place)}
              >
                {sanitizeLine(placeName(state, place))}
              </button>
            </li>
          )}
        </For>
      </ul>
      <Show when={places().length === 0 || places().length > SHOWN_MAX}>
        <p role="status" class="mt-3 text-sm">
          {places().length === 0 ? "Nothing was found." : "Type a name to find the others."}
        </p>
      </Show>
      <p class="mt-4 text-sm text-muted">
        You can add to the message before you send it. Everybody there gets a copy of its files.
      </p>
    </AccountDialog>
  );
}
