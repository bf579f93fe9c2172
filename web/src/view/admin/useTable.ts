/** Loads a list for the current filter, one page at a time, and keeps the loaded rows current. */
import { createEffect, createSignal, on, onCleanup } from "solid-js";
import { createStore, reconcile } from "solid-js/store";
import type { Chat } from "../../browser/runtime";
import { TRANSIENT_ERRORS } from "../../machine/model/outboxEntry";
import { ask } from "../../machine/people/accountRequests";
import type { Frame } from "../../protocol/frames";
import type { ClientZone, ListName, Table } from "../../protocol/generated";
import { useAdminRefresh } from "./useAdminRefresh";

const TYPING_PAUSE_MS = 150;

interface TableQuery {
  list: () => ListName;
  filter: () => string;
  zone: () => ClientZone;
  /** Whether the table is on the screen, and not behind a row's details or a form. */
  isShown: () => boolean;
}

export function useTable({ state, run }: Chat, query: TableQuery) {
  // A reload changes the table in place, so that its buttons keep the focus.
  const [loaded, setLoaded] = createStore<{ table?: Table }>({});
  const setTable = (table: Table) => setLoaded("table", reconcile(table, { merge: true }));
  const [problem, setProblem] = createSignal<string | null>(null);
  const [isBusy, setBusy] = createSignal(false);
  let loadedFilter: string | undefined;
  const [wantedPages, setWantedPages] = createSignal(1);
  let isLoading = false;
  let isOutdated = false;
  let isRefreshDue = false;

  const readPages = async (filter: string): Promise<Table | Frame<"error">> => {
    const request = { type: "admin_list", list: query.list(), filter, zone: query.zone() } as const;
    const first = await ask(run, "admin_table", request);
    if (first.type === "error") return first;
    let table: Table = first;
    for (let pages = 1; pages < wantedPages() && table.next !== undefined && !isOutdated; pages++) {
      const page = await ask(run, "admin_table", { ...request, after: table.next });
      if (page.type === "error") return page;
      table = { ...page, rows: [...table.rows, ...page.rows], actions: table.actions, notes: table.notes };
    }
    return table;
  };

  // One request is under way at a time, however fast the user types.
  const read = async (): Promise<void> => {
    isLoading = true;
    isOutdated = false;
    isRefreshDue = false;
    const filter = query.filter();
    const answer = await readPages(filter);
    if (isOutdated) return read();
    isLoading = false;
    setBusy(false);
    if (isRefreshDue) void read();
    if ("rows" in answer) {
      setProblem(null);
      setTable(answer);
      loadedFilter = filter;
      return;
    }
    setProblem(answer.message);
    // A schedule is still useful during an outage, but the rows of another filter must not pass for an answer.
    const keepsRows = filter === loadedFilter && TRANSIENT_ERRORS.has(answer.code);
    if (loaded.table && !keepsRows) setLoaded("table", "rows", []);
  };

  const load = () => {
    setBusy(true);
    setProblem(null);
    if (isLoading) isOutdated = true;
    else void read();
  };
  // Unlike `load`, this shows the answer that is under way, or a storm of changes would let no answer through.
  const refresh = () => {
    if (isLoading) isRefreshDue = true;
    else void read();
  };
  const loadMore = () => {
    if (isBusy()) return;
    setWantedPages((count) => count + 1);
    load();
  };
  createEffect(
    on(query.filter, (_, before) => {
      setWantedPages(1);
      const pause = setTimeout(load, before === undefined ? 0 : TYPING_PAUSE_MS);
      onCleanup(() => clearTimeout(pause));
    }),
  );
  useAdminRefresh(state, query.list, query.isShown, refresh, wantedPages);
  return { table: () => loaded.table, load, loadMore, problem, isBusy };
}
