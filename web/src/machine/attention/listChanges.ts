/**
 * The changes of the user's lists that no node has stored, each as `"<list> on|off <entry>"`. The browser keeps them, and
 * applies them to whatever the node sends, so that they outlast an outage and undo nothing that another device has done.
 */
import type { State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { saveList } from "./mentions";

type SharedList = "muted" | "favourites" | "keywords" | "ignored";

/** Sets a list, and notes the differences for the node. */
export function changeList(context: UpdateContext, list: SharedList, entries: string[]): void {
  const { lists } = context.state;
  let { changes } = lists;
  for (const entry of new Set([...lists[list], ...entries])) {
    const on = entries.includes(entry);
    if (on === lists[list].includes(entry)) continue;
    const opposite = `${list} ${on ? "off" : "on"} ${entry}`;
    changes = [...changes.filter((other) => other !== opposite), `${list} ${on ? "on" : "off"} ${entry}`];
  }
  saveList(context, "changes", changes);
  saveList(context, list, entries);
}

export function changesOf({ lists }: State, list: string): string[] {
  return lists.changes.filter((change) => change.startsWith(`${list} `));
}

/** Returns the list as the node has `stored` it, with the waiting changes. */
export function withChanges(state: State, list: SharedList, stored: string[]): string[] {
  const entries = new Set(stored);
  for (const [, on, ...words] of changesOf(state, list).map((change) => change.split(" ")))
    entries[on === "on" ? "add" : "delete"](words.join(" "));
  return [...entries];
}
