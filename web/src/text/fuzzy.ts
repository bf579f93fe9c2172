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

/** Returns the matches, best first. Matches with equal scores keep their order. */
export function bestMatches<T>(query: string, all: T[], nameOf: (item: T) => string): T[] {
  return all
    .map((item) => ({ item, score: fuzzyScore(query, nameOf(item)) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ item }) => item);
}

/** Returns the text in lower case and without accents. */
export function foldText(text: string): string {
  return text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
}

function isWordStart(text: string, at: number): boolean {
  return at === 0 || /[\s_.-]/.test(text[at - 1] ?? "");
}
