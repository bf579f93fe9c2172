/**
 * Returns how well `query` matches `name`: 0 for no match, higher for better matches. `name` must contain all letters
 * of `query` in the same order. The score is higher if the match begins at the start of a word, if the letters are
 * consecutive, and if the name is short.
 */
export function fuzzyScore(query: string, name: string): number {
  const foldedQuery = foldText(query);
  const foldedName = foldText(name);
  if (foldedQuery === "") return 1;
  if (foldedName === foldedQuery) return 1000;
  const at = foldedName.indexOf(foldedQuery);
  if (at === 0) return 900 - foldedName.length;
  if (at > 0) return (isWordStart(foldedName, at) ? 700 : 500) - foldedName.length;
  let score = 200 - foldedName.length;
  let from = 0;
  let gaps = 0;
  for (const char of foldedQuery) {
    const next = foldedName.indexOf(char, from);
    if (next < 0) return 0;
    if (next > from && from > 0) gaps++;
    if (isWordStart(foldedName, next)) score += 20;
    from = next + 1;
  }
  return Math.max(1, score - gaps * 15);
}

/**
 * Returns the matches, best first. Every picker ranks with this function: an exact name beats every score, also that of
 * a picker's own `scoreOf`. Matches with equal scores keep their order.
 */
export function bestMatches<T>(
  query: string,
  all: T[],
  nameOf: (item: T) => string,
  scoreOf = (item: T) => fuzzyScore(query, nameOf(item)),
): T[] {
  return all
    .map((item) => ({ item, score: scoreOf(item) }))
    .filter(({ score }) => score > 0)
    .map((match) => ({ ...match, exactness: exactness(query, nameOf(match.item)) }))
    .sort((a, b) => b.exactness - a.exactness || b.score - a.score)
    .map(({ item }) => item);
}

/** Returns 2 for the same name, 1 if only accents differ, and otherwise 0. Letter case does not count. */
function exactness(query: string, name: string): number {
  if (query.normalize().toLowerCase() === name.normalize().toLowerCase()) return 2;
  return foldText(query) === foldText(name) ? 1 : 0;
}

/** Returns the text in lower case and without accents. */
export function foldText(text: string): string {
  return text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
}

function isWordStart(text: string, at: number): boolean {
  return at === 0 || /[\s_.-]/.test(text[at - 1] ?? "");
}

/** Returns the nearest item within one or two typos: a missing, extra or wrong letter, or two swapped ones. */
export function nearest<T>(typed: string, all: T[], nameOf: (item: T) => string): T | undefined {
  const letters = [...typed.toLowerCase()];
  const most = letters.length < 3 ? 0 : letters.length < 6 ? 1 : 2;
  for (let typos = 0; typos <= most; typos++) {
    const found = all.find((item) => isWithin(typos, letters, [...nameOf(item).toLowerCase()]));
    if (found !== undefined) return found;
  }
  return undefined;
}

function isWithin(typos: number, one: string[], other: string[]): boolean {
  if (Math.abs(one.length - other.length) > typos) return false;
  const at = one.findIndex((letter, i) => letter !== other[i]);
  if (at < 0) return true;
  const skipping = (a: number, b: number): boolean =>
    isWithin(typos - 1, one.slice(at + a), other.slice(at + b));
  const isSwap = one[at] === other[at + 1] && one[at + 1] === other[at];
  return skipping(1, 1) || skipping(1, 0) || skipping(0, 1) || (isSwap && skipping(2, 2));
}
