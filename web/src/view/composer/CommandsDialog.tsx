/** The slash commands, in groups. */
import { createSignal, For, untrack, type JSX } from "solid-js";
import { findCommands } from "../../machine/commands/commandHelp";
import { useClose } from "../parts/accountParts";
import { Close } from "../parts/icons";
import { Modal } from "../parts/Modal";

export function CommandsDialog(props: { query?: string | undefined }): JSX.Element {
  const [query, setQuery] = createSignal(untrack(() => props.query ?? ""));
  const groups = () => findCommands(query());
  const close = useClose();
  return (
    <Modal label="Commands" class="w-[44rem]">
      <div class="flex items-center border-b border-line py-2 pr-2 pl-5">
        <h2 class="flex-1 font-semibold">Commands</h2>
        <button class="icon-button" aria-label="Close" onClick={close}>
          <Close class="size-4.5" />
        </button>
      </div>
      <div
        class="max-h-[75dvh] space-y-4 overflow-y-auto p-5 text-sm low:max-h-none"
        tabindex="0"
        role="group"
        aria-label="List of commands"
      >
        <p class="text-muted">
          Type / in the message field to choose one. // begins a text with a slash. After a jump, commands
          about a message act on the highlighted one. Search to find the commands for administrators.
        </p>
        <input
          type="search"
          class="field w-full px-3 py-2"
          aria-label="Find a command"
          placeholder="Find a command"
          autocomplete="off"
          value={query()}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
        <For each={groups()} fallback={<p role="status">No command has these words.</p>}>
          {(group) => (
            <section>
              <h3 class="pb-1 text-xs font-semibold text-muted">{group.title}</h3>
              <dl>
                <For each={group.commands}>
                  {([name, args, does]) => (
                    <div class="gap-3 py-1 sm:flex">
                      <dt class="w-60 flex-none">
                        <span class="font-semibold">/{name}</span>{" "}
                        <span class="text-xs text-muted">{args}</span>
                      </dt>
                      <dd>{does}</dd>
                    </div>
                  )}
                </For>
              </dl>
            </section>
          )}
        </For>
      </div>
    </Modal>
  );
}
