/** Completes commands after `/`, names after `@`, rooms after `#` and `&`, and emoji after `:`, with a list above the composer. */
import { createEffect, createMemo, createSignal, For, on, onCleanup, Show, type JSX } from "solid-js";
import { rememberEmoji } from "../../browser/recentEmoji";
import type { Room } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import type { Trigger } from "../../text/trigger";
import { Avatar } from "../parts/Avatar";
import {
  findCompletions,
  isCompletedByEnter,
  type EmojiTable,
  type HelpTable,
  type CompletionOption,
} from "./completions";
import { insertCompletion } from "./insertText";
import { useChat } from "../context";
import { RoomSign } from "../parts/icons";
import { useMatches } from "../parts/useOnDemand";

interface CompletionProps {
  room: Room;
  trigger: Trigger;
  area: HTMLTextAreaElement;
  /**
   * Sets the handler that the composer calls first for every key. The handler returns whether it has handled the key.
   */
  setKeyHandler: (handler: ((event: KeyboardEvent) => boolean) | null) => void;
  close: () => void;
}

const LIST_LABELS = {
  command: "Commands",
  mention: "People",
  room: "Rooms",
  private_room: "Private rooms",
  emoji: "Emoji",
};

export function Completion(props: CompletionProps): JSX.Element {
  const { state } = useChat();
  const [chosen, setChosen] = createSignal<number | null>(null);
  const [emoji, setEmoji] = createSignal<EmojiTable | null>(null);
  createEffect(() => {
    if (props.trigger.kind !== "emoji" || emoji() !== null) return;
    // If the emoji table fails to load, the typed text stays as it is.
    import("../../text/emoji").then(
      (table) => setEmoji(() => table),
      () => undefined,
    );
  });
  const [help, setHelp] = createSignal<HelpTable>([]);
  createEffect(() => {
    if (props.trigger.kind !== "command" || help().length > 0) return;
    // Without the descriptions, the list still has the names.
    import("../../machine/commands/commandHelp").then(
      (table) => setHelp(table.COMMAND_HELP),
      () => undefined,
    );
  });
  useMatches(() =>
    props.trigger.kind === "mention"
      ? `@${props.trigger.query.split(" ", 2).join(" ")}`
      : props.trigger.kind === "room"
        ? `#${props.trigger.query}`
        : "",
  );
  const found = createMemo(() => findCompletions(state, props.room, props.trigger, emoji(), help()));
  /** The index of the option that Enter inserts, or -1 if Enter sends the message. */
  const picked = () => chosen() ?? (isCompletedByEnter(props.trigger, found()) ? 0 : -1);
  let list: HTMLUListElement | undefined;
  createEffect(
    on(
      () => props.trigger.query,
      () => setChosen(null),
      { defer: true },
    ),
  );
  const insertOption = (option: CompletionOption) => {
    const { area, trigger } = props;
    const end = trigger.from + 1 + trigger.query.length;
    if (trigger.kind === "emoji") rememberEmoji(option.text);
    props.close();
    insertCompletion(area, trigger.from, end, option.text);
  };
  const handleKey = (event: KeyboardEvent): boolean => {
    const count = found().length;
    if (count === 0 || event.ctrlKey || event.metaKey || event.altKey) return false;
    // The list closes when the text field loses the focus, so the focus must not move into it.
    if (event.key === "Tab" && event.shiftKey) props.close();
    if (event.key === "ArrowDown") setChosen((picked() + 1) % count);
    else if (event.key === "ArrowUp") setChosen((Math.max(0, picked()) + count - 1) % count);
    else if (event.key === "Escape") props.close();
    else if (!event.shiftKey && (event.key === "Tab" || (event.key === "Enter" && picked() >= 0)))
      insertOption(found()[Math.max(0, picked())] as CompletionOption);
    else return false;
    event.preventDefault();
    event.stopPropagation();
    return true;
  };
  props.setKeyHandler(handleKey);
  createEffect(() => {
    const open = found().length > 0;
    const { area } = props;
    setOrRemoveAttribute(area, "aria-controls", open ? "completion" : null);
    setOrRemoveAttribute(
      area,
      "aria-activedescendant",
      open && picked() >= 0 ? `completion-${picked()}` : null,
    );
    list?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: "nearest" });
  });
  onCleanup(() => {
    props.setKeyHandler(null);
    for (const name of ["aria-controls", "aria-activedescendant"])
      setOrRemoveAttribute(props.area, name, null);
  });
  return (
    <Show when={found().length > 0}>
      <div
        class={`absolute left-2 z-20 mb-1 max-w-[calc(100%-1rem)] rounded-xl border border-line bg-raised shadow-float bottom-full sm:left-4 ${props.trigger.kind === "command" ? "w-[38rem]" : "w-80"}`}
      >
        <ul
          ref={list}
          id="completion"
          role="listbox"
          tabindex="0"
          // Keeps the focus in the text field.
          onPointerDown={(event) => event.preventDefault()}
          aria-label={LIST_LABELS[props.trigger.kind]}
          class="max-h-[min(25rem,var(--below-top-bars)/2)] overflow-y-auto p-1.5"
        >
          <For each={found()}>
            {(option, index) => (
              <li
                id={`completion-${index()}`}
                role="option"
                aria-selected={picked() === index()}
                class={`flex min-h-9 cursor-pointer items-center gap-2.5 rounded-lg px-2 py-1 text-sm pointer-coarse:min-h-11 ${picked() === index() ? "bg-accent-soft" : "hover:bg-hover"}`}
                onClick={() => insertOption(option)}
              >
                <OptionView option={option} />
                {picked() < 0 && index() === 0 && (
                  <kbd class="pointer-coarse:hidden" aria-hidden="true">
                    Tab
                  </kbd>
                )}
              </li>
            )}
          </For>
        </ul>
        <p class="sr-only" role="status">
          {found().length === 1 ? "1 suggestion" : `${found().length} suggestions`}
        </p>
      </div>
    </Show>
  );
}

function OptionView(props: { option: CompletionOption }): JSX.Element {
  const option = props.option;
  return (
    <Show when={option.symbol !== "/"} fallback={<CommandView option={option} />}>
      {option.uid !== null ? (
        <Avatar uid={option.uid} name={option.name} class="size-6 text-2xs leading-6" />
      ) : (
        <span class="emoji w-6 flex-none text-center text-lg leading-6 text-muted" aria-hidden="true">
          {option.symbol === "&" ? <RoomSign room={option.text} /> : option.symbol}
        </span>
      )}
      <span class="remote min-w-0 truncate">{sanitizeLine(option.name)}</span>
      <span class="remote min-w-0 flex-1 truncate text-right text-xs text-muted">
        {sanitizeLine(option.description)}
      </span>
    </Show>
  );
}

function CommandView(props: { option: CompletionOption }): JSX.Element {
  return (
    <span class="min-w-0 flex-1">
      <span class="font-medium">{props.option.text}</span>{" "}
      <span class="text-xs text-muted">{props.option.hint}</span>
      <span class="block truncate text-xs text-muted">{props.option.description}</span>
    </span>
  );
}

function setOrRemoveAttribute(element: Element, name: string, value: string | null): void {
  if (value === null) element.removeAttribute(name);
  else element.setAttribute(name, value);
}
