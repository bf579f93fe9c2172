import { createRoot, createSignal } from "solid-js";
import { createStore } from "solid-js/store";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { Run } from "../../machine/model/actionTypes";
import { IndexedList } from "../../machine/model/indexedList";
import { initialState } from "../../machine/model/state";
import { errorFrame } from "../../machine/testFrames";
import type { ErrorCode, ServerFrame } from "../../protocol/frames";
import type { ListName } from "../../protocol/generated";
import { ADMIN_REFRESH_MS, PAGES_RELOAD_WAIT_MS } from "./useAdminRefresh";
import { useTable } from "./useTable";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (ms = 0) => vi.advanceTimersByTimeAsync(ms);

/** Opens a table at a node that has one row on each page. */
function openTable(list: ListName = "people") {
  const node = { names: ["ann", "ben"], error: null as ErrorCode | null };
  const [state, setState] = createStore(initialState());
  setState("connection", "phase", "up");
  const answerTo = ({ after = "0" }: { after?: string }): ServerFrame => {
    if (node.error) return errorFrame(node.error);
    const rows = [{ id: after, cells: [node.names[Number(after)] ?? ""] }];
    const next = `${Number(after) + 1}`;
    const notes = after === "0" ? ["2 people"] : [];
    return { type: "admin_table", columns: [], rows, filters: [], actions: [], notes, next };
  };
  const run = ((_: unknown, request: object, onAnswer: (answer: ServerFrame) => void) =>
    onAnswer(answerTo(request))) as unknown as Run;
  const [isShown, setShown] = createSignal(true);
  const table = createRoot((dispose) => {
    onTestFinished(dispose);
    const zone = () => ({ name: "UTC", offset: 0 });
    return useTable({ state, run }, { list: () => list, filter: () => "", zone, isShown });
  });
  return {
    ...table,
    node,
    setState,
    setShown,
    names: () => table.table()?.rows.map(({ cells }) => cells[0]),
  };
}

test("a table refreshes all its pages in place", async () => {
  const { node, table, loadMore, names } = openTable();
  await pass();
  loadMore();
  await pass();
  const row = table()?.rows[1];
  node.names = ["ann", "bea"];
  await pass(2 * ADMIN_REFRESH_MS);
  expect(names()).toEqual(["ann", "bea"]);
  expect(table()?.rows[1]).toBe(row);
});

test("a table keeps the notes of its first page", async () => {
  const { table, loadMore, names } = openTable();
  await pass();
  loadMore();
  await pass();
  expect([names(), table()?.notes]).toEqual([["ann", "ben"], ["2 people"]]);
});

test("a table that was opened without a connection loads after connecting", async () => {
  const { node, setState, problem, names } = openTable();
  setState("connection", "phase", "waiting");
  node.error = "unavailable";
  await pass();
  expect(problem()).toBe("unavailable");
  node.error = null;
  setState("connection", "phase", "up");
  await pass();
  expect([problem(), names()]).toEqual([null, ["ann"]]);
});

test("a table behind a form waits until it is shown again", async () => {
  const { node, setShown, names } = openTable();
  await pass();
  setShown(false);
  node.names = ["amy"];
  await pass(ADMIN_REFRESH_MS);
  expect(names()).toEqual(["ann"]);
  setShown(true);
  await pass();
  expect(names()).toEqual(["amy"]);
});

test.each([
  ["unavailable", ["ann"]],
  ["forbidden", []],
] as const)("a refresh that fails with %s says so, and leaves the rows %j", async (code, rows) => {
  const { node, problem, names } = openTable();
  await pass();
  node.error = code;
  await pass(ADMIN_REFRESH_MS);
  expect([problem(), names()]).toEqual([code, rows]);
});

test.each([
  ["pages", "amy"],
  ["people", "ann"],
] as const)("soon after a page has changed, the list of %s shows %s", async (list, name) => {
  const { node, setState, names } = openTable(list);
  await pass();
  node.names = ["amy"];
  setState("attention", "urgent", new IndexedList());
  await pass(PAGES_RELOAD_WAIT_MS);
  expect(names()).toEqual([name]);
});
