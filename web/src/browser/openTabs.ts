/** Finds out which tabs of this browser are open: each tab holds a Web Lock while it is open. */
import { NAMESPACE } from "../transport/address";

const TAB_LOCK_PREFIX = `${NAMESPACE}tab.`;

/** `navigator.locks` exists only in documents served over https or from `localhost`. */
const locks = "locks" in navigator ? navigator.locks : null;

/** Holds a lock with this tab's unique id until the tab closes. The lock tells other tabs that this tab is open. */
export function lockTab(id: string): void {
  const untilTabCloses = new Promise<never>(() => undefined);
  locks?.request(TAB_LOCK_PREFIX + id, () => untilTabCloses).catch(() => undefined);
}

/** Returns the ids of the open tabs, or null if the browser cannot tell. */
export async function listOpenTabs(): Promise<string[] | null> {
  const all = await locks?.query().catch(() => null);
  if (!all) return null;
  const names = (all.held ?? []).map((lock) => lock.name ?? "");
  return names
    .filter((name) => name.startsWith(TAB_LOCK_PREFIX))
    .map((name) => name.slice(TAB_LOCK_PREFIX.length));
}
