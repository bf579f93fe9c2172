/** The entries of a list beside the room: loaded from the node in pages, the newest first, and kept current. */
import { createEffect, createMemo, createSignal, on, onMount } from "solid-js";
import { createStore, produce, reconcile } from "solid-js/store";
import { applyListChange, type ListChange, type ListedMessage } from "../../machine/model/listChanges";
import type { State } from "../../machine/model/state";
import { changesSince } from "../../machine/panels/changesSince";
import type { WireMessage } from "../../protocol/frames";
import { useListChanges } from "./useListChanges";

export interface CardPage<T = WireMessage> {
  messages: T[];
  /** The `before` of the next page; undefined on the last page. */
  next: number | undefined;
}

export interface ListSource<T> {
  /** Returns null if the request has failed. */
  load: (before: number | undefined) => Promise<CardPage<T> | null>;
  /** Returns the messages whose texts an entry shows. The list changes these objects, and drops the entry with them. */
  messagesOf: (entry: T) => ListedMessage[];
  /** Returns values of which one changes whenever a message joins or leaves this kind of list, as by being pinned. */
  membership: () => unknown[];
  /** Returns the entries that the outbox is about to add. They stand first. */
  waiting?: () => T[];
}

/** A page may be empty although older ones are not. The list asks for this many in a row by itself. */
const EMPTY_PAGES_MAX = 5;

export function createLiveList<T extends { id: string }>(state: State, source: ListSource<T>) {
  const [list, setList] = createStore<CardPage<T>>({ messages: [], next: undefined });
  const [isLoading, setLoading] = createSignal(true);

  const changed = (entries: T[], change: ListChange): T[] =>
    entries.filter((entry) => {
      const messages = source.messagesOf(entry);
      const removed = messages.filter((message) => !applyListChange(message, change));
      for (const message of removed) message.text = "";
      return removed.length < messages.length;
    });

  let serial = 0;
  /** Reads on from `before`, until the list is longer than `count` entries. */
  const load = async (before: number | undefined, count: number) => {
    const own = ++serial;
    const askedAt = state.listChanges;
    const kept = () => (before === undefined ? [] : list.messages);
    let read: CardPage<T> = { messages: [], next: before };
    for (let empty = 0; empty < EMPTY_PAGES_MAX;) {
      const page = await source.load(read.next);
      if (own !== serial) return;
      if (!page) return void setLoading(false);
      read = { messages: [...read.messages, ...page.messages], next: page.next };
      if (page.next === undefined || kept().length + read.messages.length > count) break;
      if (page.messages.length === 0) empty++;
    }
    // The node may have read a page before a change that has overtaken its answer.
    const current = changesSince(askedAt).reduce(changed, read.messages);
    setList(reconcile({ messages: [...kept(), ...current], next: read.next }));
    setLoading(false);
  };
  const reload = () => void load(undefined, Math.max(0, list.messages.length - 1));
  const loadOlder = () => void load(list.next, list.messages.length);
  onMount(reload);

  const reloadSoon = useListChanges(state, {
    messages: () => list.messages.flatMap(source.messagesOf),
    apply: (change) => setList(produce((draft) => (draft.messages = changed(draft.messages, change)))),
    reload,
  });
  // Some lists come from the offline copy while the web app shows that.
  const membership = createMemo(() => JSON.stringify([state.offline.isShown, source.membership()]));
  createEffect(on(membership, reloadSoon, { defer: true }));

  // The store keeps an entry's object, and so its row, while the outbox changes.
  const [waiting, setWaiting] = createStore<T[]>([]);
  createEffect(() => setWaiting(reconcile(source.waiting?.() ?? [])));
  const entries = createMemo(() => [
    ...waiting.filter(({ id }) => !list.messages.some((listed) => listed.id === id)),
    ...list.messages,
  ]);

  return { list, entries, isLoading, reload, loadOlder };
}
