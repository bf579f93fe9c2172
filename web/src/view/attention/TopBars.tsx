/**
 * The strip at the top of the window for what nothing may hide: a page, and a screen reader's announcements. A modal
 * dialog makes everything outside it inert, so the strip moves into the topmost dialog. Its height is the CSS variable
 * `--top-bars`, below which the app, its drawers and its dialogs begin.
 */
import { createEffect, createMemo, on, onCleanup, onMount, Show, type JSX } from "solid-js";
import { forgetAckLink } from "../../browser/ackLink";
import { waitingUrgent } from "../../machine/attention/urgent";
import { useChat } from "../context";
import { topDialog } from "../parts/dialogSlots";
import { AckLinkBar } from "./AckLinkBar";
import { UrgentBar } from "./urgent";

export function TopBars(props: { isSignedIn: boolean }): JSX.Element {
  const { state } = useChat();
  let home!: HTMLDivElement;
  let strip!: HTMLElement;
  createEffect(() => (topDialog() ?? home).append(strip));
  // Once the pages have ended in another way, the link's button has nothing left to do.
  const isPaged = createMemo(() => waitingUrgent(state).length > 0);
  createEffect(on(isPaged, (is, was) => was && !is && forgetAckLink()));
  onMount(() => {
    const observer = new ResizeObserver(() =>
      document.documentElement.style.setProperty("--top-bars", `${strip.offsetHeight}px`),
    );
    observer.observe(strip);
    onCleanup(() => observer.disconnect());
  });
  return (
    <div ref={home}>
      <section
        ref={strip}
        aria-label="Pages"
        class="fixed inset-x-0 top-(--view-top) z-50 max-h-[calc(var(--view-height)/2)] overflow-y-auto bg-paper text-ink"
      >
        {/* This bar comes first, so that its button stays under the finger when the chat has loaded. */}
        <AckLinkBar />
        <Show when={props.isSignedIn}>
          <UrgentBar />
          <div class="sr-only" aria-live="polite">
            {state.announcement}
          </div>
        </Show>
      </section>
    </div>
  );
}
