/**
 * Returns whether a text mentions a name. The whole-word matcher is in `plainText.ts`, which loads shortly after the
 * page starts. Until then, any text that contains the name as a substring is treated as a mention.
 */

type MentionMatcher = (text: string, name: string) => boolean;

export let mentionsName: MentionMatcher = (text, name) => text.toLowerCase().includes(name.toLowerCase());

export function setMentionMatcher(matcher: MentionMatcher): void {
  mentionsName = matcher;
}
