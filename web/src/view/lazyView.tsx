/** Views whose code is loaded on first use. */
import { createSignal, onMount, Show, type JSX } from "solid-js";
import { onPartLoadFailed } from "../machine/panels/ui";
import { useChat } from "./context";

type View<P> = (props: P) => JSX.Element;

/**
 * Returns a view that loads its code when it is first rendered. If loading fails, it shows nothing and reports the
 * failure to the user. The failure of an optional view, which the user has not asked for, is not reported.
 */
export function lazyView<P extends object>(
  load: () => Promise<View<P>>,
  { isOptional = false } = {},
): View<P> {
  return (props) => {
    const { run } = useChat();
    const [view, setView] = createSignal<View<P>>();
    onMount(() => {
      load().then(
        (loaded) => setView(() => loaded),
        () => isOptional || run(onPartLoadFailed),
      );
    });
    return (
      <Show when={view()} keyed>
        {(Loaded) => <Loaded {...props} />}
      </Show>
    );
  };
}
