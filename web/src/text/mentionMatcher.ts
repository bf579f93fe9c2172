/**
 * Provides `mentionsName`, which tells whether a text mentions a name. It starts out as a substring match. Shortly
 * after the page starts, `plainText.ts` loads and replaces it with a whole-word match.
 */

type MentionMatcher = (text: string, name: string) => boolean;

export let mentionsName: MentionMatcher = (text, name) => text.toLowerCase().includes(name.toLowerCase());

export function setMentionMatcher(matcher: MentionMatcher): void {
  mentionsName = matcher;
}
