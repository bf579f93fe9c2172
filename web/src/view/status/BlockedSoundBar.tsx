/** A bar that says that a page would make no sound. Any key or click ends that. */
import { onMount, Show, type JSX } from "solid-js";
import { checkAudio, isSoundBlocked } from "../../browser/sound";

export function BlockedSoundBar(): JSX.Element {
  onMount(checkAudio);
  return (
    <Show when={isSoundBlocked()}>
      <p role="status" class="banner bg-warn-soft text-warn">
        The browser blocks sound, also for pages, until you click or press a key.
      </p>
    </Show>
  );
}
