/** Keeps a list of the user's devices or credentials current. The node reports no changes of them. */
import { createSignal, onMount } from "solid-js";
import { createStore, reconcile } from "solid-js/store";
import type { State } from "../../machine/model/state";
import type { Frame } from "../../protocol/frames";
import { useRefresh } from "../parts/useRefresh";

/** People watch these lists when they suspect an intruder. */
export const ACCOUNT_REFRESH_MS = 10_000;

/** `key` is the field that identifies a row. */
export function useAccountList<Row extends object>(
  state: State,
  key: keyof Row & string,
  read: () => Promise<Row[] | Frame<"error">>,
) {
  const [rows, setRows] = createStore<Row[]>([]);
  const [problem, setProblem] = createSignal<string | null>(null);
  const load = async () => {
    const answer = await read();
    if (!Array.isArray(answer)) return void setProblem(answer.message);
    setProblem(null);
    // Rows keep their order and new ones come last, so that a click does not hit another row's button.
    const places = new Map(rows.map((row, place) => [row[key], place]));
    const placeOf = (row: Row) => places.get(row[key]) ?? places.size;
    const ordered = [...answer].sort((one, other) => placeOf(one) - placeOf(other));
    setRows(reconcile(ordered, { key }));
  };
  onMount(load);
  useRefresh(state, load, () => ACCOUNT_REFRESH_MS);
  return { rows, problem, load };
}
