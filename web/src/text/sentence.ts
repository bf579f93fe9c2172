/** The node words its errors in lower case. The web app shows them as sentences, like its own. */

/** Matches a text that begins with a person's name, as in "lena was removed from this chat". */
const STARTS_WITH_NAME =
  /^(?!(?:there|this|that|it|you|they|nobody|somebody|nothing) )\S+(?:'s| is| was| has| belongs| cannot| does| will) /;

/** Capitalizes the first letter, unless the text begins with a name. `isName` knows some of the names. */
export function asSentence(text: string, isName: (word: string) => boolean = () => false): string {
  if (STARTS_WITH_NAME.test(text)) return text;
  return text.replace(/^[a-z]+(?=[ ,:])/, (word) =>
    isName(word) ? word : word.charAt(0).toUpperCase() + word.slice(1),
  );
}
