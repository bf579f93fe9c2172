import { createRoot } from "solid-js";
import { createStore } from "solid-js/store";
import { expect, onTestFinished, test, vi } from "vitest";
import { initialState } from "../../machine/model/state";
import { ACCOUNT_REFRESH_MS, useAccountList } from "./useAccountList";

test("an open list follows the node, and its rows keep their objects and their order", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [state, setState] = createStore(initialState());
  setState("connection", "phase", "up");
  let ids = ["laptop", "phone", "tablet"];
  const { rows } = createRoot((dispose) => {
    onTestFinished(dispose);
    return useAccountList(state, "id", async () => ids.map((id) => ({ id })));
  });
  await vi.advanceTimersByTimeAsync(0);
  const [laptop] = rows;
  ids = ["stranger", "tablet", "laptop"];
  await vi.advanceTimersByTimeAsync(ACCOUNT_REFRESH_MS);
  expect(rows.map(({ id }) => id)).toEqual(["laptop", "tablet", "stranger"]);
  expect(rows[0]).toBe(laptop);
});
