/** Short messages that disappear by themselves. */
import { For, type JSX } from "solid-js";
import { closeToast, undoToast } from "../../machine/panels/ui";
import { sanitizeText } from "../../text/sanitize";
import { useChat } from "../context";
import { Close } from "./icons";

export function Toasts(): JSX.Element {
  const { state, run } = useChat();
  return (
    <div aria-live="polite" class="relative z-50 order-1 flex flex-none flex-col items-center px-2">
      <For each={state.toasts}>
        {(toast) => (
          <div
            class={`mb-2 flex max-w-md items-center gap-2 rounded-xl border border-line bg-raised py-1.5 pr-1.5 pl-4 text-sm shadow-float ${toast.tone === "warn" ? "text-warn" : ""}`}
          >
            <ToastText text={sanitizeText(toast.text)} />
            {toast.undo && (
              <button class="text-button font-semibold text-accent" onClick={() => run(undoToast, toast.id)}>
                Undo
              </button>
            )}
            <button
              class="icon-button"
              aria-label="Close this notice"
              onClick={() => run(closeToast, toast.id)}
            >
              <Close class="size-4" />
            </button>
          </div>
        )}
      </For>
    </div>
  );
}

/** A toast quotes people's text after a colon, as in "Acknowledged: disk full". That text has its own direction. */
function ToastText(props: { text: string }): JSX.Element {
  const label = () => /^.*?: /s.exec(props.text)?.[0] ?? "";
  return (
    <span class="remote">
      {label() || props.text}
      {label() && <bdi>{props.text.slice(label().length)}</bdi>}
    </span>
  );
}
