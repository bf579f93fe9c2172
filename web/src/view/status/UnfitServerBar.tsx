/** A bar below the room's header that says what does not work while the web app has found no fit server. */
import { Show, type JSX } from "solid-js";
import { connectionState, type ConnectionState } from "../../machine/session/connection";
import { useChat } from "../context";

const TEXTS: Partial<Record<ConnectionState, string>> = {
  cut_off: "This server is cut off from the others. Some people may not see new messages yet.",
  not_saving:
    "The server cannot save messages right now. What you write is kept, and sent as soon as it can.",
};

export function UnfitServerBar(): JSX.Element {
  const { state } = useChat();
  return (
    <Show when={TEXTS[connectionState(state.connection)]}>
      {(text) => (
        <p role="alert" class="banner bg-warn-soft text-warn">
          {text()}
        </p>
      )}
    </Show>
  );
}
