/** The bar that tells administrators that the chat is open, and that other machines can reach it. */
import { createEffect, createSignal, Show, type JSX } from "solid-js";
import { loadObject, saveValue } from "../../browser/storage";
import { setOverlay } from "../../machine/panels/ui";
import * as check from "../../protocol/checks";
import { useChat } from "../context";

const BUTTON = "rounded font-semibold underline pointer-coarse:min-h-11";
const HIDDEN_KEY = "open-chat-known";

/** A chat may be open on purpose. The browser then hides the bar, until the chat has been invite-only again. */
export function OpenChatBar(): JSX.Element {
  const { state } = useChat();
  const [isHidden, setHidden] = createSignal(loadObject(HIDDEN_KEY, check.boolean) === true);
  const hide = (hides: boolean) => {
    setHidden(hides);
    saveValue(HIDDEN_KEY, hides ? "true" : null);
  };
  createEffect(() => state.team.exposed === false && hide(false));
  return (
    <Show when={state.team.exposed && !isHidden()}>
      <section aria-label="Open chat" class="banner bg-warn-soft text-warn">
        <OpenChatWarning />
        <button
          class={BUTTON}
          onClick={() => {
            hide(true);
            document.querySelector<HTMLElement>("[data-composer]")?.focus({ preventScroll: true });
          }}
        >
          Hide
        </button>
      </section>
    </Show>
  );
}

export function OpenChatWarning(): JSX.Element {
  const { state, run } = useChat();
  return (
    <>
      <span>
        This chat is open: everybody who can reach it can read and write.{" "}
        {state.rank !== "owner" && "An owner can make it invite-only."}
      </span>
      <Show when={state.rank === "owner"}>
        <button
          class={BUTTON}
          onClick={() => run(setOverlay, { kind: "admin", list: "settings", row: "access" })}
        >
          Make it invite-only…
        </button>
      </Show>
    </>
  );
}
