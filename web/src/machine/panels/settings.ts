/**
 * Changes the user's settings: theme, sound, keywords and profile.
 */
import type { Theme } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { KEYWORD_CHARS_MAX, KEYWORDS_MAX } from "../../protocol/limits";
import { sanitizeLine } from "../../text/sanitize";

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
