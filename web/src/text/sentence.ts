/** The node words its errors in lower case. The web app shows them as sentences, like its own. */

/** Matches a text that begins with a person's name, as in "lena was removed from this chat". */
const STARTS_WITH_NAME = /^(?!(?:there|this|that|it|nobody|somebody|nothing) )\S+ (?:is|was|has|belongs) /;

/** Capitalizes the first letter, unless the text begins with a name. */
export function asSentence(text: string): string {
  return STARTS_WITH_NAME.test(text)
    ? text
    : text.replace(/^[a-z](?=[a-z]*[ ,:])/, (letter) => letter.toUpperCase());
}
