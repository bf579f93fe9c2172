/**
 * Proposes a valid name for a text that is none, such as `noor.haddad` for `Noor Haddad`. The node does the same; both
 * read `tests/cases/name-proposals.json`.
 */
import { countScalars } from "./countScalars";
import { isLetter } from "./letters";

export interface Proposal {
  name: string;
  /** The part of the typed text that a name cannot have, such as `spaces`. */
  wrong: string;
}

/** Returns null if the text has no wrong character, or if no name comes close to it. */
export function proposeUserName(typed: string, charsMax: number): Proposal | null {
  const text = typed.trim();
  const host = text.indexOf("@", 1);
  return proposal(text, joinWords(host < 0 ? text : text.slice(0, host), "."), charsMax);
}

export function proposeRoomName(typed: string, charsMax: number): Proposal | null {
  return proposal(typed.trim(), joinWords(typed, "-"), charsMax);
}

/** Returns the full name to keep for somebody who has typed this text and accepts the proposal. */
export function fullNameIn(typed: string): string | null {
  const words = typed.trim().split(/\s+/);
  return words.length > 1 && !typed.includes("@") ? words.join(" ") : null;
}

/** Returns the user name for a typed full name, such as `noor.haddad` for "Noor Haddad". */
export function userNameFor(typed: string, charsMax: number): string | undefined {
  return fullNameIn(typed) ? proposeUserName(typed, charsMax)?.name : undefined;
}

function proposal(text: string, name: string, charsMax: number): Proposal | null {
  const wrong = [...text].find((char) => ![...normalize(char)].every(isNameChar));
  if (wrong === undefined || countScalars(name) > charsMax || !/[\p{Alpha}\p{N}]/u.test(name)) return null;
  if (/\s/.test(wrong)) return { name, wrong: "spaces" };
  return { name, wrong: /[\p{C}\p{DI}]/u.test(wrong) ? "invisible characters" : `“${wrong}”` };
}

function joinWords(text: string, separator: string): string {
  const chars = [...normalize(text).toLowerCase().replace(/['’]/g, "")];
  const spaced = chars.map((char) => (isNameChar(char) ? char : " ")).join("");
  const words = spaced.split(" ").map((word) => word.replace(/^\.+|\.+$/g, ""));
  return normalize(words.filter((word) => word !== "").join(separator));
}

function isNameChar(char: string): boolean {
  return "_-.".includes(char) || isLetter(char);
}

/** NFKC, but the Thai and Lao vowel AM stays one character, and the lower case of `İ` has one dot. */
function normalize(text: string): string {
  return text
    .normalize("NFKC")
    .replaceAll("\u0e4d\u0e32", "\u0e33")
    .replaceAll("\u0ecd\u0eb2", "\u0eb3")
    .replace(/[iı]\u0307/g, "i")
    .replaceAll("j\u0307", "j");
}
