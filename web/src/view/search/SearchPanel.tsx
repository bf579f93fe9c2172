/** The search panel, beside the room or, on narrow screens, over it. */
import { createEffect, createSignal, For, on, onCleanup, onMount, Show, type JSX } from "solid-js";
import { waitingText } from "../../machine/messages/waiting";
import { jumpToMessage } from "../../machine/rooms/jump";
import { loadMoreResults, refreshResults, startSearch } from "../../machine/panels/search";
import { placeName } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import type { WireMessage } from "../../protocol/frames";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { resolveSearchDates } from "../../text/searchDates";
import { highlightMatches } from "../../text/searchHighlight";
import { fullTime, isoTime } from "../../text/time";
import { Avatar } from "../parts/Avatar";
import { formatMoment } from "../parts/displayTime";
import { useChat } from "../context";
import { WaitingLine } from "../messages/WaitingLine";
import { Close, Magnifier } from "../parts/icons";
import { useListChanges } from "../parts/useListChanges";
import { toOneLine } from "../../text/oneLine";
import { PersonName } from "../people/PersonName";

export function SearchPanel(): JSX.Element {
  const { state, run } = useChat();
  const search = state.search;
  const [query, setQuery] = createSignal(search.query);
  const [onlyCurrentRoom, setOnlyCurrentRoom] = createSignal(search.room !== null);
  let input!: HTMLInputElement;
  const before = document.activeElement;
  const close = () => run(setOverlay, { kind: "none" });
  const scope = () => (onlyCurrentRoom() && state.current !== "" ? state.current : null);
  const submit = () => run(startSearch, query(), resolveSearchDates(query(), Date.now()), scope());
  onMount(() => {
    // A phone's keyboard would cover the results to which the user returns.
    if (search.results.length > 0 && !matchMedia("(hover: hover)").matches) return;
    input.focus();
    input.select();
  });
  onCleanup(() => {
    queueMicrotask(() => {
      if (document.activeElement !== document.body) return;
      const back = before instanceof HTMLElement && before.isConnected ? before : null;
      (back ?? document.querySelector<HTMLElement>("[data-composer]"))?.focus({ preventScroll: true });
    });
  });
  createEffect(
    on(
      () => state.overlay,
      (overlay) => {
        if (overlay.kind !== "search" || !overlay.query) return;
        setQuery(overlay.query);
        setOnlyCurrentRoom(false);
        submit();
      },
    ),
  );
  // The results follow the checkbox's label, also when the user goes to another room.
  createEffect(on(scope, (room) => room !== search.room && submit()));
  const searchEverywhere = () => {
    setOnlyCurrentRoom(false);
    // The clicked button disappears.
    input.focus();
  };
  const refresh = () => run(refreshResults);
  useListChanges(state, { messages: () => search.results, reload: refresh });
  onMount(refresh);
  return (
    <aside
      aria-label="Search"
      class="z-30 flex w-88 flex-none flex-col border-l border-line bg-shade max-lg:fixed max-lg:top-(--content-top) max-lg:bottom-(--view-bottom) max-lg:right-0 max-lg:shadow-float low:overflow-y-auto max-sm:w-full"
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.stopPropagation();
        close();
      }}
    >
      <div class="flex h-14 flex-none items-center gap-2 pr-2 pl-4 low:h-11">
        <h2 class="flex-1 font-semibold">Search</h2>
        <button class="icon-button" aria-label="Close search" onClick={close}>
          <Close />
        </button>
      </div>
      <form
        role="search"
        class="flex-none px-4 pb-3"
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <div class="field flex items-center gap-1 pl-2.5">
          <Magnifier class="size-4.5 flex-none text-muted" />
          <input
            ref={input}
            class="min-w-0 flex-1 bg-transparent px-1 py-1.5 outline-none placeholder:text-muted"
            type="text"
            dir="auto"
            enterkeyhint="search"
            aria-label="Words to find"
            aria-describedby="search-help"
            placeholder="Words, “a phrase”, from:name"
            autocomplete="off"
            value={query()}
            onInput={(event) => setQuery(event.currentTarget.value)}
          />
          <button
            type="submit"
            class="m-0.5 h-8 flex-none rounded-lg bg-accent px-3 text-sm font-semibold text-accent-ink hover:opacity-90"
          >
            Find
          </button>
        </div>
        <Show when={state.current !== ""}>
          <label class="mt-2 flex min-h-6 items-center gap-2 text-sm text-muted">
            <input
              type="checkbox"
              class="size-4 accent-accent"
              checked={onlyCurrentRoom()}
              onChange={(event) => setOnlyCurrentRoom(event.currentTarget.checked)}
            />
            <span class="remote min-w-0 truncate">
              Only in {sanitizeLine(placeName(state, state.current))}
            </span>
          </label>
        </Show>
      </form>
      <SearchResults query={search.query} searchEverywhere={searchEverywhere} />
    </aside>
  );
}

/** How far the results of a search were scrolled, for the return to them. */
let scrolled = { serial: -1, top: 0 };

function SearchResults(props: { query: string; searchEverywhere: () => void }): JSX.Element {
  const { state, run } = useChat();
  const search = state.search;
  let view!: HTMLDivElement;
  onMount(() => scrolled.serial === search.serial && view.scrollTo(0, scrolled.top));
  const isLoading = () => search.phase === "loading";
  const status = () => {
    if (isLoading() && search.results.length === 0) return "Searching…";
    if (search.phase === "idle" || search.problem !== null) return "";
    const count = search.results.length;
    if (count === 0 && search.room !== null)
      return `Nothing was found in ${sanitizeLine(placeName(state, search.room))}.`;
    if (count === 0) return "Nothing was found in the rooms and conversations that you may read.";
    return `${count}${search.more ? " and more" : ""} found, newest first`;
  };
  return (
    <div
      class="min-h-0 flex-1 overflow-y-auto border-t border-line pb-4 very-low:flex-none"
      tabindex="0"
      role="group"
      aria-label="Results"
      ref={view}
      onScroll={() => (scrolled = { serial: search.serial, top: view.scrollTop })}
    >
      <p class="px-4 pt-2.5 pb-1 text-xs text-muted" role="status">
        <span class="remote">{status()}</span>
        <For each={search.notes}>
          {(note) => <span class="remote mt-1 block text-sm text-ink">{sanitizeLine(note)}</span>}
        </For>
      </p>
      <Show when={search.room !== null && search.results.length === 0 && !isLoading() && status() !== ""}>
        <button class="text-button mx-3 mb-1 text-sm text-accent" onClick={() => props.searchEverywhere()}>
          Search everywhere
        </button>
      </Show>
      <Show when={search.problem}>
        {(problem) => (
          <p class="remote mx-4 my-1 rounded-lg bg-warn-soft px-3 py-2 text-sm text-warn" role="alert">
            {sanitizeText(problem())}
          </p>
        )}
      </Show>
      <Show when={search.partial}>
        <p class="px-4 pb-1 text-xs text-muted">
          The server is still indexing messages. Search again soon for more results.
        </p>
      </Show>
      <Show when={search.phase !== "loading" && search.results.length === 0}>
        <SearchHelp />
      </Show>
      <ol class="px-2">
        <For each={search.results}>{(message) => <SearchResult message={message} query={props.query} />}</For>
      </ol>
      <Show when={search.more}>
        <button
          class="mx-4 mt-2 min-h-9 rounded-lg border border-line px-3 py-1 text-sm font-medium hover:bg-hover disabled:text-muted"
          disabled={isLoading()}
          onClick={() => run(loadMoreResults)}
        >
          {isLoading() ? "Searching…" : "Show older ones"}
        </button>
      </Show>
    </div>
  );
}

function SearchHelp(): JSX.Element {
  const EXAMPLES: [string, string][] = [
    ["disk full", "both words"],
    ["“disk full”", "one phrase"],
    ["deploy*", "words that start with it"],
    ["timeout -staging", "without that word"],
    ["from:alice", "who wrote it"],
    ["from:me", "what you wrote"],
    ["in:ops", "where"],
    ["has:link", "with a link"],
    ["has:file", "with a file"],
    ["on:yesterday", "on that day"],
    ["before:2026-01-31", "before that day"],
    ["after:yesterday", "since that day"],
    ["after:today 14:00", "since that time"],
  ];
  return (
    <dl id="search-help" class="px-4 pt-1 text-sm">
      <For each={EXAMPLES}>
        {([typed, is]) => (
          <div class="flex gap-3 py-0.5">
            <dt class="w-40 flex-none font-mono text-xs">{typed}</dt>
            <dd class="text-muted">{is}</dd>
          </div>
        )}
      </For>
    </dl>
  );
}

function SearchResult(props: { message: WireMessage; query: string }): JSX.Element {
  const { state, run } = useChat();
  const message = props.message;
  const text = () => sanitizeText(waitingText(state, message.id) ?? message.text ?? "");
  const room = () => sanitizeLine(placeName(state, message.room));
  const go = () => {
    // On narrow screens, the search panel covers the room. So the panel closes before the web app shows the message.
    if (!matchMedia("(min-width: 64rem)").matches) run(setOverlay, { kind: "none" });
    run(jumpToMessage, message.room, message.id);
  };
  return (
    <li>
      <WaitingLine id={message.id} class="px-2 pt-1" />
      <button class="flex w-full gap-2.5 rounded-lg px-2 py-2 text-left hover:bg-hover" onClick={go}>
        <Avatar uid={message.uid} name={message.from} class="mt-0.5 size-7 text-xs leading-7" />
        <span class="min-w-0 flex-1">
          <span class="flex flex-wrap items-baseline gap-x-2 text-xs">
            <PersonName name={message.from} uid={message.uid} />
            <span class="remote min-w-0 truncate text-muted">in {room()}</span>
            <time
              class="ml-auto flex-none text-xs text-muted"
              datetime={isoTime(message.ts)}
              title={fullTime(message.ts)}
            >
              {formatMoment(message.ts)}
            </time>
          </span>
          <span class="remote line-clamp-4 text-sm">
            <For each={highlightMatches(toOneLine(text()), props.query)}>
              {(segment) => (segment.isMatch ? <mark>{segment.text}</mark> : segment.text)}
            </For>
          </span>
        </span>
      </button>
    </li>
  );
}
