/** One of the node's lists, with its filters. A row's details or a form take its place while they are open. */
import { createSignal, Index, Show, untrack, type JSX } from "solid-js";
import { unwrap } from "solid-js/store";
import { hasNode } from "../../machine/model/state";
import type { Form, FormField, ListName, Table } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { clientZone } from "../../text/zones";
import { useChat } from "../context";
import { LoadProblem } from "../parts/accountParts";
import { QUIET_BUTTON } from "../parts/buttonStyles";
import { isTimetable } from "./cells";
import { Change } from "./Change";
import { Details } from "./Details";
import { PeopleList } from "./Field";
import { FormButtons } from "./parts";
import { Rows } from "./Rows";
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
  /** Appears above the list while no node provides its rows. */
  substitute?: JSX.Element;
}

const FIELD = "field px-2.5 py-1.5 text-sm text-ink pointer-coarse:min-h-11";

export function List(props: ListProps): JSX.Element {
  const [typed, setTyped] = createSignal(untrack(() => props.filter ?? ""));
  const [chosen, setChosen] = createSignal<Record<string, string>>({});
  const [opened, setOpened] = createSignal<string | Form | undefined>(untrack(() => props.row));
  const filter = () =>
    [typed(), ...Object.entries(chosen()).map(([key, value]) => value && `${key}:${value}`)].join(" ").trim();
  const chat = useChat();
  const { table, load, loadMore, problem, isBusy } = useTable(chat, {
    list: () => props.list,
    filter: () => `${props.scope ?? ""} ${filter()}`,
    zone: clientZone,
    isShown: () => opened() === undefined,
  });
  let list: HTMLElement | undefined;
  let opener: HTMLElement | undefined;
  const open = (step: string | Form) => {
    opener = document.activeElement as HTMLElement;
    // A reload must not change the form while the user fills it in.
    setOpened(structuredClone(unwrap(step)));
  };
  const close = (hasChanged: boolean) => {
    if (hasChanged) load();
    setOpened();
    (!hasChanged && opener?.isConnected ? opener : list)?.focus();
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
        <Show when={problem() !== null || !hasNode(chat.state)}>{props.substitute}</Show>
        <div class="flex flex-wrap gap-2 not-empty:mb-3">
          <FormButtons forms={table()?.actions ?? []} open={open} />
        </div>
        <Show when={isTimetable(props.list)}>
          <div class="text-xs text-muted not-empty:mb-2">
            <Index each={table()?.notes}>{(note) => <p class="remote pb-1">{sanitizeLine(note())}</p>}</Index>
          </div>
        </Show>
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
          {(shown) => (
            <Rows list={props.list} title={props.title} table={shown()} isBusy={isBusy()} open={open} />
          )}
        </Show>
        <LoadProblem text={problem()} retry={load} />
        <Show when={problem() === null && props.list !== "settings"}>
          <div class="mt-3 flex items-center gap-3 text-xs text-muted">
            <Show when={table()?.next}>
              <button class={`flex-none text-ink ${QUIET_BUTTON}`} onClick={loadMore}>
                Show more
              </button>
            </Show>
            <p role="status" class="remote">
              {summary(table(), filter() !== "")}{" "}
              {!isTimetable(props.list) && sanitizeLine(table()?.notes.join(" ") ?? "")}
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
  return table.rows.length === 0 ? none : some;
}

function Filter(props: { field: FormField; set: (value: string) => void }): JSX.Element {
  const id = () => `filter-${props.field.key}`;
  const listId = () => (props.field.kind === "person" ? `${id()}-people` : undefined);
  const [typed, setTyped] = createSignal("");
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
            placeholder={sanitizeLine(props.field.hint)}
            list={listId()}
            class={`${FIELD} text-ellipsis placeholder:text-muted`}
            autocomplete="off"
            autocapitalize="none"
            onInput={(event) => setTyped(event.currentTarget.value)}
            onChange={changed}
          />
        }
      >
        <select id={id()} class={`${FIELD} h-8.5`} onChange={changed}>
          <option value="">any</option>
          <Index each={props.field.choices}>{(choice) => <option>{sanitizeLine(choice())}</option>}</Index>
        </select>
      </Show>
      <Show when={listId()}>{(list) => <PeopleList id={list()} field={props.field} text={typed()} />}</Show>
    </div>
  );
}
