/**
 * Chooses the colour of a user's name. The colour depends on the user's id (`uid`), so it stays the same when the user
 * changes the name.
 */
import { sanitizeLine } from "./sanitize";

/** The number of `--color-author-…` colours in `styles.css`. */
const COLOURS = 20;

export function colourClass(uid: string): string {
  return `text-author-${ownColour(uid)}`;
}

function ownColour(uid: string): number {
  let hash = 2166136261;
  for (let i = 0; i < uid.length; i++) hash = Math.imul(hash ^ uid.charCodeAt(i), 16777619);
  return (hash >>> 0) % COLOURS;
}

/** Returns the letter for a user's avatar: the first visible letter or digit of the name. */
export function initial(name: string): string {
  const first = sanitizeLine(name).match(/[\p{L}\p{N}]/u)?.[0] ?? "?";
  return first.toLocaleUpperCase();
}
