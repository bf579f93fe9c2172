/** Links to messages: the web app's address with `#message=` and the message's id. The node has the same rule. */

const FRAGMENT = "#message=";

export function messageLink(webUrl: string, id: string): string {
  // Punctuation in the nonce would end a link in a text.
  const escape = (part: string) =>
    encodeURIComponent(part).replace(
      /[!'()*._~]/g,
      (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
    );
  const dot = id.indexOf(".") + 1;
  return `${webUrl}${FRAGMENT}${id.slice(0, dot)}${escape(id.slice(dot))}`;
}

/** Returns the id of the message to which a link leads, or null if it is another link. */
export function linkedMessage(link: string): string | null {
  const at = link.indexOf(FRAGMENT);
  if (at < 0) return null;
  const id = link.slice(at + FRAGMENT.length).trim();
  try {
    return decodeURIComponent(id);
  } catch {
    return id;
  }
}

/** Returns the messages to which a text links, outside of code. */
export function linkedMessagesIn(text: string): string[] {
  const links = text.replace(/(`+)[^`]*\1/g, " ").match(/#message=[a-z0-9]+\.[\w%-]+/g) ?? [];
  return [...new Set(links.flatMap((link) => linkedMessage(link) ?? []))];
}
