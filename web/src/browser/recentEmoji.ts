/** Remembers the emoji that the user has chosen on this device, for the picker. */
import * as check from "../protocol/checks";
import { loadObject, saveValue } from "./storage";

const KEY = "recent-emoji";

/** This many fill two rows of the picker. */
const RECENT_MAX = 16;

/** Returns the newest first. */
export function recentEmoji(): string[] {
  return loadObject<string[]>(KEY, check.arrayOf(check.text)) ?? [];
}

export function rememberEmoji(emoji: string): void {
  const others = recentEmoji().filter((other) => other !== emoji);
  saveValue(KEY, JSON.stringify([emoji, ...others].slice(0, RECENT_MAX)));
}
