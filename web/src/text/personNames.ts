/** Judges whether a full name, which everybody chooses freely, can stand without the user name. */
import { foldText } from "./fuzzy";

/** Returns the same text for names that look alike. */
export function lookOf(name: string): string {
  const letters = foldText(name.normalize("NFKC")).replace(/[^\p{L}\p{N}]/gu, "");
  return letters.replace(/[i1]/g, "l").replaceAll("0", "o").replaceAll("rn", "m").replaceAll("vv", "w");
}

/**
 * Returns whether the user name is made of the full name, as `ann`, `alee` and `lee.ann` are of Ann Lee.
 * With `needsAllWords`, only the last one is.
 */
export function explainsUserName(fullName: string, name: string, needsAllWords: boolean): boolean {
  const folded = foldText(fullName);
  // Other letters among Latin ones may imitate them, and signs may imitate the marks beside a name.
  if (!/^[a-zßæðøþđıłœ .'’-]+$/.test(folded))
    return folded.replaceAll(" ", "") === foldText(name).replace(/[._-]/g, "");
  const words = folded.match(/[^ .'’-]+/g) ?? [];
  const letters = foldText(name).replace(/[._-]/g, "");
  const isInName = (word: string) => letters.includes(word);
  if (!(needsAllWords ? words.every(isInName) : words.some((word) => word.length > 1 && isInName(word))))
    return false;
  const rest = (order: string[]) =>
    order.reduce((left, word) => {
      let shared = 0;
      while (shared < word.length && word[shared] === left[shared]) shared++;
      return left.slice(shared);
    }, letters);
  return rest(words) === "" || rest(words.reverse()) === "";
}
