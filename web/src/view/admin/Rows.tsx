/** The table of a list. On a narrow screen, each row becomes a card whose values carry their titles. */
import { For, Index, Show, type JSX } from "solid-js";
import type { ListName, Table } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { cellText, cellTime } from "./cells";
import { CellView } from "./parts";

/**
 * The schedule has many rows, so its cards are shorter. These columns have no titles there: the group and the note
 * stand beside the name, and the times fill the next line.
 */
const SHIFT_CARD: Record<string, string> = {
  group: "max-lg:text-muted max-lg:before:content-['@']",
  note: "max-lg:ml-auto",
  from: "max-lg:order-2 max-lg:-mr-2 max-lg:after:ml-1 max-lg:after:content-['–']",
  until: "max-lg:order-2",
};
/** The row's `::before` and `::after` break the card's lines. */
const SHIFT_LINES =
  "max-lg:relative max-lg:-mx-2 max-lg:px-2 max-lg:before:order-1 max-lg:before:w-full max-lg:after:order-3 max-lg:after:w-full";

/** The card of a page has its state and its start on one line, without titles, and the other values in smaller letters. */
const PAGE_CARD: Record<string, string> = {
  state: "max-lg:font-medium",
  since: "max-lg:grow max-lg:basis-1/2",
};

/** For some lists: the look of the columns without titles, and that of all others. */
const CARDS: Partial<Record<ListName, { untitled: Record<string, string>; titled: string }>> = {
  shifts: { untitled: SHIFT_CARD, titled: "max-lg:order-4" },
  pages: { untitled: PAGE_CARD, titled: "max-lg:text-xs" },
};

export function Rows(props: {
  list: ListName;
  title: string;
  table: Table;
  isBusy: boolean;
  open: (id: string) => void;
}): JSX.Element {
  const isSchedule = () => props.list === "shifts";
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
          {(row, index) => (
            <tr
              class={`border-t align-baseline max-lg:flex max-lg:flex-wrap max-lg:items-baseline max-lg:gap-x-3 max-lg:py-2.5 ${isSchedule() ? shiftLook(props.table, index()) : "border-line max-lg:gap-y-0.5"} ${row.id ? "cursor-pointer hover:bg-hover" : ""}`}
              onClick={() => row.id && props.open(row.id)}
            >
              <th
                scope="row"
                class={`min-w-0 font-normal lg:px-2 lg:py-2 ${isSchedule() ? "" : "max-lg:w-full"}`}
              >
                <Show when={row.id} fallback={<CellView cell={row.cells[0]} list={props.list} />}>
                  <button class="max-w-full rounded text-left font-semibold text-accent">
                    <CellView cell={row.cells[0]} list={props.list} />
                  </button>
                </Show>
              </th>
              <Index each={row.cells.slice(1)}>
                {(cell, at) => {
                  const column = () => props.table.columns[at + 1];
                  const place = () => CARDS[props.list]?.untitled[column()?.key ?? ""];
                  return (
                    <td
                      class={`min-w-0 lg:px-2 lg:py-2 ${place() ?? CARDS[props.list]?.titled ?? ""} ${cellText(cell()) === "" ? "max-lg:hidden" : ""}`}
                    >
                      <Show when={hasLabels()}>
                        <span class={`text-xs text-muted lg:hidden ${place() ? "sr-only" : ""}`}>
                          {sanitizeLine(column()?.title ?? "")}{" "}
                        </span>
                      </Show>
                      <CellView cell={cell()} list={props.list} />
                    </td>
                  );
                }}
              </Index>
            </tr>
          )}
        </For>
      </tbody>
    </table>
  );
}

/** Highlights the present shifts, and draws a line above the later shifts of each group. */
function shiftLook({ columns, rows }: Table, at: number): string {
  const cell = (key: string, row = at) => rows[row]?.cells[columns.findIndex((column) => column.key === key)];
  const now = Date.now() * 1000;
  const isPresent = (row: number) =>
    (cellTime(cell("from", row)) ?? Infinity) <= now && now < (cellTime(cell("until", row)) ?? Infinity);
  if (isPresent(at)) return `${SHIFT_LINES} border-line bg-accent-soft`;
  const isFirst = isPresent(at - 1) || cell("group") !== cell("group", at - 1);
  return `${SHIFT_LINES} ${isFirst ? "border-line-strong" : "border-line"}`;
}
