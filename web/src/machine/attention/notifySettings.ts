/**
 * Keeps the user's keywords and ignored people. The node stores a member's, for all devices. Those of a guest, and those
 * that were changed over an insecure connection, stay in the browser, and go along with each request that counts.
 */
import type { ClientFrame, Frame } from "../../protocol/frames";
import { ALL_ROOMS, recount, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { ignoreEntry } from "./ignoring";
import { changeList, withChanges } from "./listChanges";
import { countingFields, saveList } from "./mentions";

/** Returns whether a change of the settings reaches the user's other devices. */
export function nodeKeepsSettings({ isMember, connection }: State): boolean {
  return isMember && connection.isSecure;
}

export function onNotifySettings(context: UpdateContext, frame: Frame<"notify">): void {
  const { state } = context;
  const { keywords, ignored } = state.lists;
  state.attention.notifySettingsIn = state.sessionCount;
  if (!frame.stored) {
    if (nodeKeepsSettings(state) && keywords.length + ignoredUids(state).length > 0)
      context.ask({ type: "notify", words: [...keywords], ignore: ignoredUids(state) }, () => {});
    return;
  }
  const isShared = nodeKeepsSettings(state);
  // The node takes only people whom it knows, so other names stay in this browser.
  const local = ignored.filter((entry) => !isShared || uidOf(state, entry) === undefined);
  const stored = frame.ignore.map(({ name, uid, by_name = false }) => ignoreEntry(name, uid, by_name));
  const before = JSON.stringify(countingFields(state));
  saveList(context, "ignored", withChanges(state, "ignored", [...stored, ...local]));
  saveList(
    context,
    "keywords",
    withChanges(state, "keywords", [...frame.words, ...(isShared ? [] : keywords)]),
  );
  if (JSON.stringify(countingFields(state)) !== before) recount(state, ALL_ROOMS);
}

/** Changes the keywords or the ignored people. */
export function changeNotifySetting(
  context: UpdateContext,
  key: "keywords" | "ignored",
  entries: string[],
): void {
  const { state } = context;
  if (nodeKeepsSettings(state)) changeList(context, key, entries);
  else saveList(context, key, entries);
  recount(state, ALL_ROOMS);
}

/** Returns the request that stores one of the two lists. */
export function notifyRequest(state: State, key: "keywords" | "ignored"): ClientFrame {
  return key === "keywords"
    ? { type: "notify", words: [...state.lists.keywords] }
    : { type: "notify", ignore: ignoredUids(state) };
}

function ignoredUids(state: State): string[] {
  return state.lists.ignored.flatMap((entry) => uidOf(state, entry) ?? []);
}

/** Returns the person of an entry as `=uid`, if the web app knows them. */
function uidOf({ directory }: State, entry: string): string | undefined {
  if (entry.startsWith("=")) return entry.split(" ")[0];
  const person = directory.byName(entry);
  return person && `=${person.uid}`;
}
