/** The list of keyboard shortcuts. */
import { For, type JSX } from "solid-js";
import { setOverlay } from "../machine/panels/ui";
import { useChat } from "./context";
import { Close } from "./parts/icons";
import { Modal } from "./parts/Modal";

const SHORTCUTS: { title: string; keys: [string[], string][] }[] = [
  {
    title: "Moving around",
    keys: [
      [["Ctrl", "K"], "jump to a room or a person"],
      [["Alt", "↑"], "the room above"],
      [["Alt", "↓"], "the room below"],
      [["Alt", "Shift", "↑ ↓"], "the unread room above or below"],
      [["Alt", "U"], "the first unread message here; on a Mac, add Shift"],
      [["Alt", "Shift", "N"], "the next unread room, mentions first"],
      [["Alt", "Shift", "M"], "mentions and replies"],
      [["Alt", "Shift", "T"], "the threads that you follow"],
      [["↑ ↓"], "through the list of rooms or of people"],
      [["Shift", "Esc"], "mark all rooms as read"],
      [["Ctrl", ","], "settings"],
      [["Ctrl", "Shift", "F"], "search"],
      [["Ctrl", "/"], "these keys"],
    ],
  },
  {
    title: "Writing",
    keys: [
      [["Enter"], "send"],
      [["Shift", "Enter"], "a new line; in a code block, Enter is enough"],
      [["Ctrl", "B"], "bold; I is italic, E is code, and Aa shows all formats"],
      [["Ctrl", "Shift", "V"], "paste as plain text"],
      [["↑"], "edit your last message, when nothing is written"],
      [["Esc"], "cancel an edit or a reply; close a thread"],
      [["@", "#", "&", ":"], "name a person, a room, a private room, an emoji"],
      [["Tab"], "complete the name"],
      [["/"], "list the commands"],
    ],
  },
  {
    title: "Messages",
    keys: [
      [["Shift", "Tab"], "from the composer to the messages"],
      [["↑ ↓"], "to the message above or below"],
      [["Tab"], "to its actions"],
      [["Esc"], "back to the composer; so does any letter"],
      [["Ctrl", "C"], "copy the selected messages"],
    ],
  },
];

const FORMATS: [string, string][] = [
  ["**bold**", "bold"],
  ["*italic*", "italic"],
  ["~~struck~~", "strikethrough"],
  ["`code`", "code"],
  ["```sh … ```", "a block of code"],
  ["> ", "a quote"],
  ["- ", "a list"],
  ["1. ", "a numbered list"],
  ["[text](https://…)", "a link"],
];

export function ShortcutsHelp(): JSX.Element {
  const { run } = useChat();
  return (
    <Modal label="Keys" class="w-[44rem]">
      <div class="flex items-center border-b border-line py-2 pr-2 pl-5">
        <h2 class="flex-1 font-semibold">Keys and formats</h2>
        <button class="icon-button" aria-label="Close" onClick={() => run(setOverlay, { kind: "none" })}>
          <Close class="size-4.5" />
        </button>
      </div>
      <div
        class="grid gap-x-10 gap-y-5 p-5 sm:grid-cols-2"
        tabindex="0"
        role="group"
        aria-label="List of keys"
      >
        <For each={SHORTCUTS}>
          {(group) => (
            <section>
              <h3 class="pb-1 text-xs font-semibold text-muted">{group.title}</h3>
              <dl>
                <For each={group.keys}>
                  {([keys, does]) => (
                    <div class="flex items-baseline gap-3 py-1 text-sm">
                      <dt class="w-32 flex-none">
                        <For each={keys}>{(key) => <kbd>{key}</kbd>}</For>
                      </dt>
                      <dd class="min-w-0 flex-1">{does}</dd>
                    </div>
                  )}
                </For>
              </dl>
            </section>
          )}
        </For>
        <section>
          <h3 class="pb-1 text-xs font-semibold text-muted">Formats</h3>
          <dl>
            <For each={FORMATS}>
              {([typed, is]) => (
                <div class="flex items-baseline gap-3 py-1 text-sm">
                  <dt class="w-32 flex-none font-mono text-xs whitespace-pre">{typed}</dt>
                  <dd class="min-w-0 flex-1">{is}</dd>
                </div>
              )}
            </For>
          </dl>
        </section>
      </div>
    </Modal>
  );
}
