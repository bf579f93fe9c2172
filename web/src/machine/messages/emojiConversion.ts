/**
 * Converts names such as `:tada:` in the outbox's texts. The table of names is loaded when a draft first needs it. An
 * entry that comes before the table waits in the outbox, where it is saved and keeps its place.
 */
import type { OutboxEntry } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** After this time, a text is sent with its names as they were typed. */
export const EMOJI_WAIT_MS = 1500;

/** Matches whatever may be a name, except the digits of a time such as 12:30:45. */
const MAY_HAVE_NAME = /(?<![a-z0-9]):[\w+-]+:/i;

export function loadEmojiNamesFor(context: UpdateContext, text: string): void {
  const { emojiNames } = context.state;
  if (emojiNames.convert !== null || emojiNames.isLoading || !MAY_HAVE_NAME.test(text)) return;
  emojiNames.isLoading = true;
  context.addEffect({ type: "load_emoji_names" });
}

/** Converts the text of a new entry, or else lets the entry wait for the table. */
export function convertEmojiNames(context: UpdateContext, entry: OutboxEntry): void {
  const { body } = entry;
  const { convert } = context.state.emojiNames;
  if (!("text" in body) || !MAY_HAVE_NAME.test(body.text)) return;
  if (convert) body.text = convert(body.text);
  else {
    entry.awaitsEmojiNames = true;
    loadEmojiNamesFor(context, body.text);
  }
}

/** Returns whether a waiting entry may wait longer. Its table may also be missing because the tab was reloaded. */
export function waitsForEmojiNames(context: UpdateContext, entry: OutboxEntry): boolean {
  const { body } = entry;
  const { emojiNames } = context.state;
  if (!("text" in body) || emojiNames.convert !== null) return false;
  if (!emojiNames.hasFailed) loadEmojiNamesFor(context, body.text);
  // The clock may have been set back.
  return emojiNames.isLoading && Math.abs(context.now - entry.made) < EMOJI_WAIT_MS;
}
