/**
 * Changes the page's theme, and switches its sounds on and off. The page loads this code together with the buttons for
 * these settings.
 */
import type { Theme } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/**
 * Switches to the next theme. From "system", it goes to "light" if the OS theme is dark and to "dark" otherwise, so
 * that the first click has a visible effect.
 */
export function cycleTheme(context: UpdateContext, systemDark: boolean): void {
  const order: Theme[] = systemDark ? ["system", "light", "dark"] : ["system", "dark", "light"];
  const next = order[(order.indexOf(context.state.theme) + 1) % order.length] ?? "system";
  context.state.theme = next;
  context.addEffect({ type: "save_value", key: "theme", value: next });
}

export function toggleSound(context: UpdateContext): void {
  const { state } = context;
  state.sound = !state.sound;
  context.addEffect({ type: "save_value", key: "sound", value: state.sound ? "on" : null });
  if (state.sound) context.addEffect({ type: "play_sound" });
}
