/**
 * Changes the user's settings: theme, sound, keywords and profile.
 */
import { ALL_ROOMS, recount, type Theme } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { KEYWORD_CHARS_MAX, KEYWORDS_MAX } from "../../protocol/limits";
import { sanitizeLine } from "../../text/sanitize";
import { saveList } from "../attention/mentions";
import { requestWithToast } from "../people/accountRequests";
import { showFailure } from "../model/failures";

/**
 * Switches to the next theme. From "system", it goes to "light" if the OS theme is dark and to "dark" otherwise, so
 * that the first click has a visible effect.
 */
export function cycleTheme(context: UpdateContext, systemDark: boolean): void {
  const order: Theme[] = systemDark ? ["system", "light", "dark"] : ["system", "dark", "light"];
  const next = order[(order.indexOf(context.state.theme) + 1) % order.length] ?? "system";
  setTheme(context, next);
}

export function setTheme(context: UpdateContext, theme: Theme): void {
  context.state.theme = theme;
  context.addEffect({ type: "save_value", key: "theme", value: theme });
}

export function toggleSound(context: UpdateContext): void {
  const { state } = context;
  state.sound = !state.sound;
  context.addEffect({ type: "save_value", key: "sound", value: state.sound ? "on" : null });
  if (state.sound) context.addEffect({ type: "play_sound" });
}

/** Returns why the node would refuse these keywords, or null. */
export function keywordsProblem(words: string[]): string | null {
  if (words.length > KEYWORDS_MAX) return `You can have ${KEYWORDS_MAX} keywords at most.`;
  if (words.some((word) => sanitizeLine(word) !== word)) return "A keyword cannot have invisible characters.";
  const isTooLong = words.some((word) => [...word].length > KEYWORD_CHARS_MAX);
  return isTooLong ? `A keyword has ${KEYWORD_CHARS_MAX} characters at most.` : null;
}

/** Changes which messages notify the user, on all devices. */
export function setNotifyPreference(
  context: UpdateContext,
  name: "bare_names" | "urgent_when_quiet",
  on: boolean,
  success = "",
  onFailure = showFailure,
): void {
  requestWithToast(context, { type: "preferences", [name]: on }, success, onFailure);
  if (name === "bare_names") recount(context.state, ALL_ROOMS);
}

export function setAlarmsWhenQuiet(context: UpdateContext, on: boolean, onFailure = showFailure): void {
  const success = `Alarms ${on ? "notify" : "do not notify"} you in quiet hours and pauses.`;
  requestWithToast(context, { type: "preferences", alarms_when_quiet: on }, success, onFailure);
}

/** Folds a section of the list of rooms, or with `unread` shows only unread rooms; again, it ends that. */
export function toggleSidebar(context: UpdateContext, key: string): void {
  const { sidebar } = context.state.lists;
  saveList(
    context,
    "sidebar",
    sidebar.includes(key) ? sidebar.filter((other) => other !== key) : [...sidebar, key],
  );
}
