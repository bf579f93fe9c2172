/** A list of messages or threads that the node gives in pages, the newest first. */
import { createEffect, createSignal, For, on, onCleanup, Show, type JSX } from "solid-js";
import { createStore, reconcile } from "solid-js/store";
import type { WireMessage } from "../../protocol/frames";
import { LoadProblem, QUIET_BUTTON } from "./accountParts";

export interface CardPage<T = WireMessage> {
  messages: T[];
  /** The `before` of the next page; undefined on the last page. */
  next: number | undefined;
}

/** The pause before the list is loaded again, so that a burst of changes causes one request. */
const RELOAD_WAIT_MS = 300;

/** A page may be empty although older ones are not. The list asks for this many in a row by itself. */
const EMPTY_PAGES_MAX = 5;

export function MessageCards<T extends { id: string } = WireMessage>(props: {
  /** Returns null if the request has failed. */
  load: (before: number | undefined) => Promise<CardPage<T> | null>;
  /** The list is loaded again when this changes. */
  version: string;
  /** The list is emptied at once when this changes, because the user may no longer see all of it. */
  losses?: number;
  problem: string | null;
  empty: string;
  children: (message: T) => JSX.Element;
}): JSX.Element {
  const [list, setList] = createStore<CardPage<T>>({ messages: [], next: undefined });
  const [isLoading, setLoading] = createSignal(true);
  let serial = 0;
  /** Reads on from `before`, until the list is longer than `count` messages. */
  const load = async (kept: T[], before: number | undefined, count: number) => {
    const own = ++serial;
    let read: CardPage<T> = { messages: kept, next: before };
    for (let empty = 0; empty < EMPTY_PAGES_MAX;) {
      const page = await props.load(read.next);
      if (own !== serial) return;
      if (!page) return void setLoading(false);
      read = { messages: [...read.messages, ...page.messages], next: page.next };
      if (page.next === undefined || read.messages.length > count) break;
      if (page.messages.length === 0) empty++;
    }
    setList(reconcile(read));
    setLoading(false);
  };
  const reload = () => void load([], undefined, Math.max(0, list.messages.length - 1));
  let timer: ReturnType<typeof setTimeout> | undefined;
  const reloadSoon = () => {
    timer ??= setTimeout(
      () => {
        timer = undefined;
        reload();
      },
      serial === 0 ? 0 : RELOAD_WAIT_MS,
    );
  };
  createEffect(on(() => props.version, reloadSoon));
  const forget = () => {
    // An answer that is on its way may be older than the loss.
    serial++;
    setList({ messages: [], next: undefined });
    setLoading(true);
    reloadSoon();
  };
  createEffect(on(() => props.losses, forget, { defer: true }));
  onCleanup(() => clearTimeout(timer));
  return (
    <div class="relative min-h-24 flex-1 overflow-y-auto p-2">
      <ul class="space-y-1">
        <For each={list.messages}>{(message) => <li>{props.children(message)}</li>}</For>
      </ul>
      <div class="p-2">
        <p role="status" class="text-sm text-muted">
          {isLoading()
            ? "Loading…"
            : list.messages.length === 0 && list.next === undefined && props.problem === null
              ? props.empty
              : ""}
        </p>
        <LoadProblem text={props.problem} retry={reload} />
        <Show when={list.next !== undefined}>
          <button
            class={`text-sm ${QUIET_BUTTON}`}
            onClick={() => load([...list.messages], list.next, list.messages.length)}
          >
            Older
          </button>
        </Show>
      </div>
    </div>
  );
}
