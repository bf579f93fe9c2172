/** Loads a list for the current filter, one page at a time. */
import { createEffect, createSignal, on, onCleanup } from "solid-js";
import type { ListName, Table } from "../../protocol/generated";
import { useRequests } from "../parts/accountParts";
import { clientZone } from "./parts";

const TYPING_PAUSE_MS = 150;

export function useTable(list: () => ListName, filter: () => string) {
  const { request, problem, isBusy } = useRequests();
  const [table, setTable] = createSignal<Table>();
  let isLoading = false;
  let isOutdated = false;
  // One request is under way at a time, however fast the user types.
  const load = async (after?: string): Promise<void> => {
    if (isLoading) return void (isOutdated ||= after === undefined);
    isLoading = true;
    const page = await request("admin_table", {
      type: "admin_list",
      list: list(),
      filter: filter(),
      zone: clientZone(),
      ...(after === undefined ? {} : { after }),
    });
    isLoading = false;
    if (isOutdated) {
      isOutdated = false;
      return load();
    }
    // The rows of another filter must not pass for an answer.
    setTable((before) => {
      const rows = [...(after === undefined ? [] : (before?.rows ?? [])), ...(page?.rows ?? [])];
      return page
        ? { ...page, rows, actions: before?.actions ?? page.actions }
        : before && { ...before, rows };
    });
  };
  createEffect(
    on(filter, (_, before) => {
      const pause = setTimeout(() => void load(), before === undefined ? 0 : TYPING_PAUSE_MS);
      onCleanup(() => clearTimeout(pause));
    }),
  );
  return { table, load, problem, isBusy };
}
