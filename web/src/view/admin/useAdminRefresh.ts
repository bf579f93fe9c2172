/** Keeps the administration's lists and details current. The node reports no changes of them, except of groups and pages. */
import { createEffect, createMemo, on, onCleanup } from "solid-js";
import type { State } from "../../machine/model/state";
import type { ListName } from "../../protocol/generated";
import { useRefresh } from "../parts/useRefresh";

export const ADMIN_REFRESH_MS = 10_000;

/** The pause after a page has changed, so that a storm of alerts causes one request in this time. */
export const PAGES_RELOAD_WAIT_MS = 500;

/** A list of several `pages` waits longer, so that it sends no more requests than a short one. */
export function useAdminRefresh(
  state: State,
  list: () => ListName,
  isShown: () => boolean,
  reload: () => void,
  pages = () => 1,
): void {
  const reloadIfShown = () => isShown() && reload();
  useRefresh(state, reloadIfShown, () => pages() * ADMIN_REFRESH_MS);
  const shown = createMemo(isShown);
  // The groups tell of each handover and cover that takes effect now.
  createEffect(on([() => state.attention.groups, shown], reloadIfShown, { defer: true }));

  let timer: ReturnType<typeof setTimeout> | undefined;
  const onPagesChanged = () => {
    if (list() !== "pages" || !state.visible) return;
    timer ??= setTimeout(() => {
      timer = undefined;
      reloadIfShown();
    }, PAGES_RELOAD_WAIT_MS);
  };
  createEffect(on(() => state.attention.urgent, onPagesChanged, { defer: true }));
  onCleanup(() => clearTimeout(timer));
}
