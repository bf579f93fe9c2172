/** The connection status, in words and colour. */
import { Match, Switch, type JSX } from "solid-js";
import { connectionState } from "../../machine/session/connection";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

const DOT_CLASSES = { online: "bg-good", polling: "bg-good", connecting: "bg-warn pulse", offline: "bg-bad" };
const TEXT_CLASSES = {
  online: "text-muted",
  polling: "text-muted",
  connecting: "text-warn",
  offline: "text-bad",
};

export function ConnectionStatus(): JSX.Element {
  const { state } = useChat();
  const now = () => connectionState(state.connection);
  const node = () => sanitizeLine(state.connection.node) || "the server";
  return (
    <div
      role="status"
      aria-label="Connection"
      data-state={now()}
      class={`flex min-w-0 items-center gap-2 text-[13px] whitespace-nowrap ${TEXT_CLASSES[now()]}`}
    >
      <span class={`size-2 flex-none rounded-full ${DOT_CLASSES[now()]}`} aria-hidden="true" />
      <span class="truncate">
        <Switch>
          <Match when={now() === "online"}>
            <span class="max-sm:sr-only">Connected to </span>
            {node()}
          </Match>
          <Match when={now() === "polling"}>
            <span class="max-sm:sr-only">Connected to </span>
            {node()}
            <span class="max-sm:sr-only">, polling</span>
          </Match>
          <Match when={now() === "connecting"}>
            {state.connection.hasNoNode ? "No node answers" : "Connecting…"}
          </Match>
          <Match when={now() === "offline"}>Offline</Match>
        </Switch>
      </span>
    </div>
  );
}
