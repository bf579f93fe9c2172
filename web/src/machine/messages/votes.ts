/** Tells the answers that a question offers from those that people have given. */
import type { Message } from "../model/state";

/** `chat ask` adds both to its own question, so that one click answers it. */
const OFFERED = ["👍", "👎"];

/** Returns the names of the people who have reacted with this emoji, without an author who only offers it. */
export function votersOf({ from, reactions }: Pick<Message, "from" | "reactions">, emoji: string): string[] {
  const names = reactions[emoji] ?? [];
  const isOffered = OFFERED.includes(emoji) && OFFERED.every((answer) => reactions[answer]?.includes(from));
  return isOffered ? names.filter((name) => name !== from) : names;
}
