/**
 * The emoji that the picker and the completion offer. Their order, descriptions and tags come from the package
 * `gemoji`, and their names from the table that converts messages. This module is loaded on first use.
 */
import { gemoji } from "gemoji";
import { EMOJI_BY_NAME } from "./emojiNames";
import { fuzzyScore } from "./fuzzy";

export interface Emoji {
  emoji: string;
  /** The names that users type between colons, the best known first. */
  names: string[];
  description: string;
  tags: string[];
  category: string;
}

export interface EmojiGroup {
  name: string;
  emoji: Emoji[];
}

/** The terminal client offers the same ones first: `QUICK_REACTIONS` in `src/tui/text/emoji.rs`. */
export const COMMON_EMOJI = ["👍", "❤️", "😂", "🎉", "👀", "✅", "🙏", "😮"];

/** Maps the categories of `gemoji` to shorter headings. */
const HEADINGS: Record<string, string> = {
  "Smileys & Emotion": "Smileys",
  "People & Body": "People",
  "Animals & Nature": "Nature",
  "Food & Drink": "Food",
  "Travel & Places": "Places",
};

/** `fuzzyScore` gives more than this if a word of the name begins with the query. */
const WORD_START_SCORE = 600;
/** A common emoji with such a word comes directly after an exact name, so that "check" finds ✅ before 🏁. */
const COMMON_SCORE = 950;

const entries = describeAll();

const categories = groupByCategory();

/** Returns the picker's groups: the recently used emoji, the common ones, and then all by category. */
export function emojiGroups(recent: string[]): EmojiGroup[] {
  const lookUp = (list: string[]) => list.flatMap((emoji) => entries.get(keyOf(emoji)) ?? []);
  const first = [
    { name: "Recently used", emoji: lookUp(recent) },
    { name: "Common", emoji: lookUp(COMMON_EMOJI) },
  ];
  return [...first.filter((group) => group.emoji.length > 0), ...categories];
}

/** Finds emoji by name, tag and description, best matches first. The query may have a name's colons. */
export function findEmoji(query: string, maxResults: number): Emoji[] {
  const normalizedQuery = query.replaceAll(":", "").trim().toLowerCase().replace(/\s+/g, "_");
  return [...entries.values()]
    .map((entry) => ({ entry, score: scoreOf(normalizedQuery, entry) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, maxResults)
    .map(({ entry }) => entry);
}

function scoreOf(query: string, entry: Emoji): number {
  const nameScore = Math.max(...entry.names.map((name) => fuzzyScore(query, name)));
  if (nameScore > WORD_START_SCORE && COMMON_EMOJI.includes(entry.emoji))
    return Math.max(nameScore, COMMON_SCORE);
  const tagScore = Math.max(0, ...entry.tags.map((tag) => (tag.startsWith(query) ? 400 : 0)));
  const descriptionScore = entry.description.replaceAll(" ", "_").includes(query) ? 300 : 0;
  // Ignores weak fuzzy matches: with so many names, a few scattered letters match too often.
  return Math.max(nameScore >= 400 ? nameScore : 0, tagScore, descriptionScore);
}

/** An emoji that `gemoji` lacks has no category, so only a search finds it. Many devices cannot show it yet. */
function describeAll(): Map<string, Emoji> {
  const all = new Map<string, Emoji>();
  for (const entry of gemoji) {
    const key = keyOf(entry.emoji);
    // A few of GitHub's names mean another emoji in Slack, and the table follows Slack.
    const names = entry.names.filter((name) => keyOf(EMOJI_BY_NAME.get(name) ?? "") === key);
    all.set(key, { ...entry, names });
  }
  for (const [name, emoji] of EMOJI_BY_NAME) {
    const entry = all.get(keyOf(emoji));
    const description = name.replaceAll("_", " ");
    if (!entry) all.set(keyOf(emoji), { emoji, names: [name], description, tags: [], category: "" });
    else if (!entry.names.includes(name)) entry.names.push(name);
  }
  return all;
}

/** The two tables may differ in the selector that asks for an emoji's coloured form. */
function keyOf(emoji: string): string {
  return emoji.replaceAll("\ufe0f", "");
}

function groupByCategory(): EmojiGroup[] {
  const groups: EmojiGroup[] = [];
  for (const entry of entries.values()) {
    if (entry.category === "") continue;
    const name = HEADINGS[entry.category] ?? entry.category;
    const last = groups.at(-1);
    if (last?.name === name) last.emoji.push(entry);
    else groups.push({ name, emoji: [entry] });
  }
  return groups;
}
