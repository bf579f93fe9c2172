/** Finds an unfinished command, mention, emoji name or room name before the caret, for which the composer offers completions. */
import { endsWithPrefix } from "./findMentions";

export interface Trigger {
  kind: "command" | "mention" | "emoji" | "room" | "private_room";
  /** The text after the `/`, `@`, `#`, `&` or `:`. */
  query: string;
  /** The index of the `/`, `@`, `#`, `&` or `:`. */
  from: number;
}

const KINDS = { "@": "mention", "＠": "mention", "#": "room", "&": "private_room", ":": "emoji" } as const;
/** How many characters before the caret to search. All names that can be completed are shorter. */
const BEFORE_CHARS = 60;
/**
 * Matches a trigger at the end of the text. A colon needs at least two characters after it, because otherwise it
 * usually belongs to an emoticon or a time. An `&` needs at least one, because it often stands alone.
 */
const TRIGGER_PATTERN =
  /(?:^|[\s([{"'*_>])(?:([@＠#]|&(?=\S))([\p{L}\p{N}\p{M}\u200c\u200d\u0f0b_.-]*)|(:)([a-z0-9_+-]{2,}))$/iu;

/** Matches up to four words after an `@`, which may be a full name. */
const FULL_NAME_PATTERN = /(?:^|[\s([{"'*_>])([@＠])((?:[\p{L}\p{M}.'’-]+ ){1,3}[\p{L}\p{M}.'’-]+)$/u;

export function findTrigger(text: string, caret: number): Trigger | null {
  if (caret === text.length && /^\/[a-z]*$/i.test(text))
    return { kind: "command", query: text.slice(1), from: 0 };
  // A Hebrew or Arabic prefix before an `@` counts like a space.
  const before = text
    .slice(Math.max(0, caret - BEFORE_CHARS), caret)
    .replace(/@/g, (sign, at: number, all: string) => (endsWithPrefix(all.slice(0, at)) ? " @" : sign));
  const match = TRIGGER_PATTERN.exec(before) ?? FULL_NAME_PATTERN.exec(before);
  if (!match) return null;
  const triggerChar = (match[1] ?? match[3]) as keyof typeof KINDS;
  const query = match[2] ?? match[4] ?? "";
  return { kind: KINDS[triggerChar], query, from: caret - query.length - 1 };
}
