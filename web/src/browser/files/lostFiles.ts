/**
 * A draft's text outlasts a reload, but its files do not. So the browser saves their names beside the text, to tell the
 * user which files to attach again.
 */
import { createEffect, untrack } from "solid-js";
import { showProblem } from "../../machine/files/sending";
import { FILES_SUFFIX, saveDraft } from "../../machine/model/drafts";
import { draftKey, type Room } from "../../machine/model/state";
import { listOpenTabs } from "../openTabs";
import type { Chat } from "../runtime";

/** Keeps the saved names current. `attached` returns the `draftKey` and the files' names of each composer with files. */
export function saveFileNames({ state, run }: Chat, attached: () => [string, string[]][]): void {
  createEffect((before: Map<string, string>) => {
    // A file's name has no slash.
    const now = new Map(attached().map(([key, names]) => [key, [state.tab, ...names].join("/")]));
    for (const key of new Set([...before.keys(), ...now.keys()]))
      if (now.get(key) !== before.get(key))
        untrack(() => run(saveDraft, key + FILES_SUFFIX, now.get(key) ?? ""));
    return now;
  }, new Map());
}

/** Says once which files this composer had in a tab that is closed or reloaded now. */
export async function reportLostFiles({ state, run }: Chat, room: Room): Promise<void> {
  const key = draftKey(room) + FILES_SUFFIX;
  const saved = state.drafts.get(key);
  if (!saved) return;
  const [tab = "", ...names] = saved.split("/");
  if (tab === state.tab || (await listOpenTabs())?.includes(tab) || state.drafts.get(key) !== saved) return;
  run((context) => {
    saveDraft(context, key, "");
    const them = names.length === 1 ? "it" : "them";
    showProblem(
      context,
      room,
      `Not sent, and no longer attached: ${names.join(", ")}. Attach ${them} again.`,
    );
  });
}
