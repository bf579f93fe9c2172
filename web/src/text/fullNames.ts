/**
 * Finds full names after an `@`, as in `@Anna Berg`. Only a user name mentions somebody, so the web app replaces a full
 * name before it sends it. The terminal client has the same rule; `tests/cases/full-names.json` has the cases.
 */
import { findMentions } from "./findMentions";
import { mentionsName } from "./plainText";

/** Maximum full names in one text, because each one parses the text again. */
const FOUND_MAX = 50;
/** Takes a name's place, to learn whether that place is outside code and links. */
const PROBE = "@fullnameprobe";

type People = Iterable<{ name: string; full_name?: string }>;

/** A full name that can mean several people, with the unambiguous texts that can take its place. */
export interface AmbiguousName {
  from: number;
  to: number;
  replacements: string[];
}

/**
 * Replaces each full name by its owner's user name. Anybody can choose any full name, so a name is also ambiguous if its
 * first word `isTaken` by another user or a group.
 */
export function withUserNames(
  text: string,
  people: People,
  isTaken: (word: string) => boolean,
): string | AmbiguousName {
  let replaced = text;
  for (const { from, to, replacements } of findFullNames(text, people).reverse()) {
    const typed = text.slice(from, to);
    const word = (/^@[\p{L}\p{N}\p{M}_.-]*/u.exec(typed)?.[0] ?? "").replace(/\.+$/, "").toLowerCase();
    // Right after a command such as `/msg`, a comma would begin a list of people.
    const gap = /^\s*\/\S+ +$/.test(text.slice(0, from)) ? "  " : ", ";
    if (isTaken(word.slice(1)) && !replacements.some((owner) => owner.toLowerCase() === word))
      replacements.push(typed.replace(" ", gap));
    if (replacements.length > 1) return { from, to, replacements };
    replaced = replaced.slice(0, from) + replacements.join("") + replaced.slice(to);
  }
  return replaced;
}

function findFullNames(text: string, people: People): AmbiguousName[] {
  if (!text.includes("@")) return [];
  const longest = new Map<number, AmbiguousName>();
  for (const { name, full_name = "" } of people) {
    if (!full_name.includes(" ") || full_name.includes("@")) continue;
    for (const { from, to } of findMentions(text, full_name)) {
      const known = longest.get(from);
      if (text[from] !== "@" || (known && known.to > to)) continue;
      const others = known?.to === to ? known.replacements : [];
      longest.set(from, { from, to, replacements: [...others, `@${name}`].sort() });
    }
  }
  return [...longest.values()]
    .sort((a, b) => a.from - b.from)
    .slice(0, FOUND_MAX)
    .filter(({ from, to }) => mentionsName(text.slice(0, from) + PROBE + text.slice(to), PROBE));
}
