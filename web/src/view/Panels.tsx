/**
 * The panel beside the room: the open thread, or a list. The web app loads their code when the user first opens one.
 */
import { Show, type JSX } from "solid-js";
import { useChat } from "./context";
import { lazyView } from "./lazyView";

const ThreadPanel = lazyView(() => import("./ListPanels").then((part) => part.ThreadPanel));
const ListPanels = lazyView(() => import("./ListPanels").then((part) => part.ListPanels));

export function Panels(): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={state.thread} keyed fallback={<ListPanels />}>
      {(thread) => <ThreadPanel thread={thread} />}
    </Show>
  );
}
