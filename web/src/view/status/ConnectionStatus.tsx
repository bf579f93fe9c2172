/** The connection status: a dot while it is good, and words when it is bad. */
import { Match, Switch, type JSX } from "solid-js";
import { connectionState } from "../../machine/session/connection";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

const DOT_CLASSES = {
  online: "bg-good",
  polling: "bg-good",
  cut_off: "bg-warn",
  not_saving: "bg-warn",
  connecting: "bg-warn pulse",
  offline: "bg-warn",
};
const TEXT_CLASSES = {
  online: "text-muted",
  polling: "text-muted",
  cut_off: "text-warn",
  not_saving: "text-warn",
  connecting: "text-warn",
  offline: "text-warn",
};

export function ConnectionStatus(): JSX.Element {
  const { state } = useChat();
  const now = () => connectionState(state.connection);
  const node = () => sanitizeLine(state.connection.node) || "the server";
  const isGood = () => now() === "online" || now() === "polling";
  // These states can last, and have a bar. A phone needs the space for the room's name.
  const hasBar = () => now() !== "connecting" || state.offline.isShown;
  const connected = () => `Connected to ${node()}${now() === "polling" ? ", polling" : ""}`;
  return (
    <div
      role="status"
      aria-label="Connection"
      data-state={now()}
      title={isGood() ? connected() : undefined}
      class={`relative flex min-w-0 items-center gap-2 p-1 text-xs whitespace-nowrap ${TEXT_CLASSES[now()]}`}
    >
      <span class={`size-2 flex-none rounded-full ${DOT_CLASSES[now()]}`} aria-hidden="true" />
      <span class={isGood() ? "sr-only" : hasBar() ? "max-sm:sr-only" : "truncate"}>
        <Switch>
          <Match when={isGood()}>{connected()}</Match>
          <Match when={now() === "cut_off"}>Cut off</Match>
          <Match when={now() === "not_saving"}>Cannot save</Match>
          <Match when={now() === "connecting"}>
            {state.connection.hasNoNode ? "Server unavailable" : "Connecting…"}
          </Match>
          <Match when={now() === "offline"}>Offline</Match>
        </Switch>
      </span>
    </div>
  );
}
