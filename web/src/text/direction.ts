/**
 * Text from people gets its direction from its first letter. The class `remote` in `styles.css` is that rule for
 * elements. These functions serve the parts of a line that have no such element.
 */

const STARTS_RIGHT_TO_LEFT =
  /^\P{L}*(?=\p{L})[\p{sc=Hebrew}\p{sc=Arabic}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}\p{sc=Adlam}]/u;

export function isRightToLeft(text: string): boolean {
  return STARTS_RIGHT_TO_LEFT.test(text);
}

/** Keeps a name from turning the English sentence around it. Sanitizing removes the marks, so it has to come first. */
export function isolate(name: string): string {
  return isRightToLeft(name) ? `\u2068${name}\u2069` : name;
}
