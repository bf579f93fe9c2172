/** The panel beside the room: the open thread, or a list whose code the page loads when the user first opens one. */
import { Show, type JSX } from "solid-js";
import { useChat } from "./context";
import { lazyView } from "./lazyView";
import { ThreadPanel } from "./threads/ThreadPanel";

const ListPanels = lazyView(() => import("./ListPanels").then((part) => part.ListPanels));

export function Panels(): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={state.thread} keyed fallback={<ListPanels />}>
      {(thread) => <ThreadPanel thread={thread} />}
    </Show>
  );
}
