/**
 * Keeps the pages that the user can acknowledge in the offline copy, so that a start without a node still shows them. It
 * keeps all snoozed and paused ones too, because their reactions look like those of a page that rings.
 */
import { IndexedList } from "../model/indexedList";
import type { State } from "../model/state";

/** The browser writes all of them with each change of the copy, and a storm of alerts can have thousands. */
export const COPIED_PAGES_MAX = 100;

export function copyPages({ attention, offline: { copy } }: State): void {
  if (attention.urgentFrom !== "node") return;
  const pages = attention.urgent.all
    .filter((page) => page.alert !== "none" || page.may_acknowledge || page.rings_at !== undefined)
    .sort((a, b) => Number(a.alert === "none") - Number(b.alert === "none") || b.since - a.since)
    .slice(0, COPIED_PAGES_MAX)
    // A further round is no reason to write the copy.
    .map((page) => ({ ...page, round: 0 }));
  if (JSON.stringify(pages) === JSON.stringify(copy.pages)) return;
  copy.pages = pages;
  copy.unstored = "urgent";
}

export function showCopiedPages({ attention, offline }: State): void {
  if (attention.urgentFrom !== "nowhere") return;
  attention.urgent = new IndexedList(offline.copy.pages);
  attention.urgentFrom = "copy";
}

export function discardCopiedPages({ attention, offline }: State): void {
  offline.copy.pages = [];
  if (attention.urgentFrom === "copy") attention.urgent = new IndexedList();
}
