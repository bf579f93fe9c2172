/** The formatting buttons in the composer, and the preview. */
import { createSignal, For, type JSX, Show } from "solid-js";
import { useChat } from "../../context";
import { MessageText } from "../../messages/MessageText";
import { Icon } from "../../parts/icons";
import { applyEdit, COMMAND_KEY, FORMATS } from "./formats";

export function FormattingBar(props: { area: () => HTMLTextAreaElement; text: string }): JSX.Element {
  const { state } = useChat();
  const sentText = () => state.emojiNames.convert?.(props.text) ?? props.text;
  const [previews, setPreviews] = createSignal(false);
  return (
    <div class="-order-1 w-full border-b border-line pb-1">
      <Show when={previews()}>
        <div
          role="group"
          aria-label="Preview"
          tabindex="0"
          class="mb-1 max-h-[min(12rem,var(--below-top-bars)/3)] overflow-y-auto rounded bg-shade px-2.5 py-1.5"
        >
          <Show when={props.text.trim()} fallback={<p class="text-muted">Nothing to preview yet.</p>}>
            <MessageText text={sentText()} edited={null} isUnfolded />
          </Show>
        </div>
      </Show>
      {/* The text keeps the focus, so that a phone's keyboard stays open. */}
      <div
        role="group"
        aria-label="Formats"
        class="flex items-center"
        onMouseDown={(event) => event.preventDefault()}
      >
        <div class="mr-2 flex flex-1 overflow-x-auto max-sm:mask-r-from-85% max-sm:pr-6 [scrollbar-width:none]">
          <For each={FORMATS}>
            {({ name, key, icon, edit }) => (
              <button
                type="button"
                class="tool outline-offset-[-2px]"
                aria-label={name}
                title={`${name} (${COMMAND_KEY}+${key})`}
                onClick={() => applyEdit(props.area(), edit(props.area()))}
              >
                <Icon class="size-4.5">
                  <path d={icon} />
                </Icon>
              </button>
            )}
          </For>
        </div>
        <button
          type="button"
          class="tool w-auto px-2 text-sm aria-pressed:bg-hover aria-pressed:text-ink"
          aria-pressed={previews()}
          onClick={() => setPreviews(!previews())}
        >
          Preview
        </button>
      </div>
    </div>
  );
}
