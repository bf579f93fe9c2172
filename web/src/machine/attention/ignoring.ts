/**
 * Tells whom the user ignores. An entry of `lists.ignored` has one of three forms:
 * - `=uid`: a member, under whatever name.
 * - `=uid name`: a guest, who can come back under the same name with another uid.
 * - `name`: somebody whose uid the web app does not know.
 *
 * Names are in lower case.
 */
import type { State } from "../model/state";

/** Without `uid`, the person is the one who has this name now. */
export function isIgnored(state: State, name: string, uid?: string): boolean {
  return state.lists.ignored.length > 0 && ignoringEntries(state, name, uid).length > 0;
}

/** Returns the entries by which the user ignores a person. */
export function ignoringEntries(
  state: State,
  name: string,
  uid = state.directory.byName(name)?.uid,
): string[] {
  const marks = [name.toLowerCase(), `=${uid}`];
  return state.lists.ignored.filter((entry) => entry.split(" ").some((part) => marks.includes(part)));
}

export function ignoreEntry(name: string, uid: string | undefined, isGuest: boolean): string {
  if (uid === undefined) return name.toLowerCase();
  return isGuest ? `=${uid} ${name.toLowerCase()}` : `=${uid}`;
}

/** Returns the present name of the person whom an entry stands for. */
export function ignoredName({ directory }: State, entry: string): string {
  const [first = "", name = first] = entry.split(" ");
  return (first.startsWith("=") && directory.byUid(first.slice(1))?.name) || name;
}
