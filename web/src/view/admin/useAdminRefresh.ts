/** Keeps the administration's lists and details current. The node reports no changes of them, except of groups. */
import { createEffect, createMemo, on } from "solid-js";
import type { State } from "../../machine/model/state";
import { useRefresh } from "../parts/useRefresh";

export const ADMIN_REFRESH_MS = 10_000;

/** A list of several `pages` waits longer, so that it sends no more requests than a short one. */
export function useAdminRefresh(
  state: State,
  isShown: () => boolean,
  reload: () => void,
  pages = () => 1,
): void {
  const reloadIfShown = () => isShown() && reload();
  useRefresh(state, reloadIfShown, () => pages() * ADMIN_REFRESH_MS);
  const shown = createMemo(isShown);
  // The groups tell of each handover and cover that takes effect now.
  createEffect(on([() => state.attention.groups, shown], reloadIfShown, { defer: true }));
}
