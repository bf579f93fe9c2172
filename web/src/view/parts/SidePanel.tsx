/** A panel beside the room or, on narrow screens, over it. */
import { onCleanup, onMount, Show, type JSX } from "solid-js";
import { setPanel } from "../../machine/panels/ui";
import { useChat } from "../context";
import { Banner } from "../status/Banner";
import { Close } from "./icons";

export function SidePanel(props: {
  title: string;
  detail?: string;
  action?: JSX.Element;
  children: JSX.Element;
}): JSX.Element {
  const { state, run } = useChat();
  const close = () => run(setPanel, state.panelBelow);
  const before = document.activeElement;
  let panel!: HTMLElement;
  onMount(() => {
    // A text field gets no focus on a phone, because the phone's keyboard would cover the messages.
    const field = matchMedia("(hover: hover)").matches ? panel.querySelector("textarea") : null;
    (field ?? panel).focus();
  });
  onCleanup(() => {
    queueMicrotask(() => {
      if (document.activeElement !== document.body || !matchMedia("(hover: hover)").matches) return;
      const back =
        before instanceof HTMLElement && before.isConnected && before !== document.body ? before : null;
      (back ?? document.querySelector<HTMLElement>("[data-composer]"))?.focus({ preventScroll: true });
    });
  });
  return (
    <aside
      ref={panel}
      tabindex="-1"
      aria-label={props.title}
      class="z-30 flex w-96 xl:w-md flex-none flex-col border-l border-line bg-paper outline-none max-lg:fixed max-lg:top-(--content-top) max-lg:bottom-(--view-bottom) max-lg:right-0 max-lg:shadow-float low:overflow-y-auto max-sm:w-full"
      onKeyDown={(event) => {
        if (event.key !== "Escape" || event.shiftKey) return;
        event.stopPropagation();
        close();
      }}
    >
      <div class="flex h-14 flex-none items-center gap-2 border-b border-line pr-2 pl-4 low:h-11">
        <h2 class="flex-none font-semibold">{props.title}</h2>
        <span class="remote min-w-0 flex-1 truncate text-sm text-muted">{props.detail}</span>
        {props.action}
        <button class="icon-button" aria-label={`Close ${props.title.toLowerCase()}`} onClick={close}>
          <Close />
        </button>
      </div>
      <Show when={state.isRoomCovered}>
        <Banner />
      </Show>
      {props.children}
    </aside>
  );
}
