/** One of the node's lists, with its filters. A row's details or a form take its place while they are open. */
import { createSignal, For, Index, Show, untrack, type JSX } from "solid-js";
import type { Form, FormField, ListName, Table } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { LoadProblem, QUIET_BUTTON } from "../parts/accountParts";
import { Change } from "./Change";
import { Details } from "./Details";
import { cellText, CellView, FormButtons } from "./parts";
import { useTable } from "./useTable";

interface ListProps {
  list: ListName;
  title: string;
  /** The initial text of the search field. */
  filter?: string | undefined;
  /** A part of the filter that the user cannot change. */
  scope?: string;
  /** The id of the row that is open at first. */
  row?: string | undefined;
}

const FIELD = "field px-2.5 py-1.5 text-sm text-ink pointer-coarse:min-h-11";

export function List(props: ListProps): JSX.Element {
  const [typed, setTyped] = createSignal(untrack(() => props.filter ?? ""));
  const [chosen, setChosen] = createSignal<Record<string, string>>({});
  const [opened, setOpened] = createSignal<string | Form | undefined>(untrack(() => props.row));
  const filter = () =>
    [typed(), ...Object.entries(chosen()).map(([key, value]) => value && `${key}:${value}`)].join(" ").trim();
  const { table, load, problem, isBusy } = useTable(
    () => props.list,
    () => `${props.scope ?? ""} ${filter()}`,
  );
  let list: HTMLElement | undefined;
  let opener: HTMLElement | undefined;
  const open = (step: string | Form) => {
    opener = document.activeElement as HTMLElement;
    setOpened(step);
  };
  const close = (hasChanged: boolean) => {
    setOpened();
    (!hasChanged && opener?.isConnected ? opener : list)?.focus();
    if (hasChanged) void load();
  };
  return (
    <>
      <Show when={opened()} keyed>
        {(step) =>
          typeof step === "string" ? (
            <Details list={props.list} id={step} close={close} />
          ) : (
            <Change form={step} close={close} />
          )
        }
      </Show>
      <div
        ref={(element) => (list = element)}
        tabindex="-1"
        hidden={opened() !== undefined}
        class="outline-none"
      >
        <div class="flex flex-wrap gap-2 not-empty:mb-3">
          <FormButtons forms={table()?.actions ?? []} open={open} />
        </div>
        <Show when={props.list !== "settings"}>
          <div role="search" class="mb-3 flex flex-wrap items-end gap-2">
            <input
              class={`${FIELD} min-w-36 flex-1 placeholder:text-muted`}
              aria-label={`Search ${props.title}`}
              placeholder="Search"
              autocomplete="off"
              autocapitalize="none"
              spellcheck={false}
              value={typed()}
              onInput={(event) => setTyped(event.currentTarget.value)}
            />
            <Index each={table()?.filters}>
              {(field) => (
                <Filter field={field()} set={(value) => setChosen({ ...chosen(), [field().key]: value })} />
              )}
            </Index>
          </div>
        </Show>
        <Show when={table()?.rows.length ? table() : undefined}>
          {(shown) => <Rows title={props.title} table={shown()} isBusy={isBusy()} open={open} />}
        </Show>
        <LoadProblem text={problem()} retry={load} />
        <Show when={problem() === null && props.list !== "settings"}>
          <div class="mt-3 flex items-center gap-3 text-xs text-muted">
            <Show when={table()?.next}>
              {(next) => (
                <button class={`flex-none text-ink ${QUIET_BUTTON}`} onClick={() => void load(next())}>
                  Show more
                </button>
              )}
            </Show>
            <p role="status" class="remote">
              {summary(table(), filter() !== "")}
            </p>
          </div>
        </Show>
      </div>
    </>
  );
}

function summary(table: Table | undefined, isFiltered: boolean): string {
  if (!table) return "Loading…";
  const none = isFiltered ? "Nothing matches." : "There are none yet.";
  const some =
    table.next === undefined
      ? `${table.rows.length} ${isFiltered ? "found" : "in total"}.`
      : `The first ${table.rows.length}.`;
  return sanitizeLine([table.rows.length === 0 ? none : some, ...table.notes].join(" "));
}

function Filter(props: { field: FormField; set: (value: string) => void }): JSX.Element {
  const id = () => `filter-${props.field.key}`;
  const changed = (event: { currentTarget: { value: string } }) =>
    props.set(event.currentTarget.value.trim());
  return (
    <div class="flex flex-col gap-0.5">
      <label for={id()} class="text-xs text-muted">
        {sanitizeLine(props.field.label)}
      </label>
      <Show
        when={props.field.kind === "one_of"}
        fallback={
          <input
            id={id()}
            type={props.field.kind === "date" ? "date" : "text"}
            size={9}
            class={FIELD}
            autocomplete="off"
            autocapitalize="none"
            onChange={changed}
          />
        }
      >
        <select id={id()} class={`${FIELD} h-8.5`} onChange={changed}>
          <option value="">any</option>
          <Index each={props.field.choices}>{(choice) => <option>{sanitizeLine(choice())}</option>}</Index>
        </select>
      </Show>
    </div>
  );
}

/** On a narrow screen, each row becomes a card whose values carry their titles. */
function Rows(props: {
  title: string;
  table: Table;
  isBusy: boolean;
  open: (id: string) => void;
}): JSX.Element {
  const hasLabels = () => props.table.columns.length > 3;
  return (
    <table
      aria-label={props.title}
      aria-busy={props.isBusy}
      class="w-full text-left text-sm break-words max-lg:block"
    >
      <thead class="text-xs whitespace-nowrap text-muted max-lg:hidden">
        <tr>
          <Index each={props.table.columns}>
            {(column) => (
              <th scope="col" class="px-2 py-1.5 font-semibold">
                {sanitizeLine(column().title)}
              </th>
            )}
          </Index>
        </tr>
      </thead>
      <tbody class="max-lg:block">
        <For each={props.table.rows}>
          {(row) => (
            <tr
              class={`border-t border-line align-baseline max-lg:flex max-lg:flex-wrap max-lg:gap-x-3 max-lg:gap-y-0.5 max-lg:py-2.5 ${row.id ? "cursor-pointer hover:bg-hover" : ""}`}
              onClick={() => row.id && props.open(row.id)}
            >
              <th scope="row" class="font-normal max-lg:w-full lg:px-2 lg:py-2">
                <Show when={row.id} fallback={<CellView cell={row.cells[0]} />}>
                  <button class="max-w-full rounded text-left font-semibold text-accent">
                    <CellView cell={row.cells[0]} />
                  </button>
                </Show>
              </th>
              <Index each={row.cells.slice(1)}>
                {(cell, at) => (
                  <td class={`min-w-0 lg:px-2 lg:py-2 ${cellText(cell()) === "" ? "max-lg:hidden" : ""}`}>
                    <Show when={hasLabels()}>
                      <span class="text-xs text-muted lg:hidden">
                        {sanitizeLine(props.table.columns[at + 1]?.title ?? "")}{" "}
                      </span>
                    </Show>
                    <CellView cell={cell()} />
                  </td>
                )}
              </Index>
            </tr>
          )}
        </For>
      </tbody>
    </table>
  );
}
