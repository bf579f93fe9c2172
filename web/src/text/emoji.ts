/** All emoji with their names, from the table of the package `gemoji`. This module is loaded on first use. */
import { gemoji } from "gemoji";
import { fuzzyScore } from "./fuzzy";

export interface Emoji {
  emoji: string;
  /** The names that users type between colons. */
  names: string[];
  description: string;
  tags: string[];
}

export interface EmojiGroup {
  name: string;
  emoji: Emoji[];
}

/** Maps the categories of `gemoji` to shorter headings. */
const HEADINGS: Record<string, string> = {
  "Smileys & Emotion": "Smileys",
  "People & Body": "People",
  "Animals & Nature": "Nature",
  "Food & Drink": "Food",
  "Travel & Places": "Places",
};

export const emojiGroups: EmojiGroup[] = groupByCategory();

const byName = new Map<string, string>(
  gemoji.flatMap((entry) => entry.names.map((name) => [name, entry.emoji])),
);

/** Returns the emoji with exactly this name. */
export function emojiNamed(name: string): string | undefined {
  return byName.get(name.toLowerCase());
}

/** Finds emoji by name, tag and description, best matches first. */
export function findEmoji(query: string, maxResults: number): Emoji[] {
  const normalizedQuery = query.trim().replace(/\s+/g, "_");
  return (gemoji as Emoji[])
    .map((entry) => ({ entry, score: scoreOf(normalizedQuery, entry) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, maxResults)
    .map(({ entry }) => entry);
}

function scoreOf(query: string, entry: Emoji): number {
  const nameScore = Math.max(...entry.names.map((name) => fuzzyScore(query, name)));
  const tagScore = Math.max(0, ...entry.tags.map((tag) => (tag.startsWith(query) ? 400 : 0)));
  const descriptionScore = entry.description.replaceAll(" ", "_").includes(query) ? 300 : 0;
  // Ignores weak fuzzy matches: with so many names, a few scattered letters match too often.
  return Math.max(nameScore >= 400 ? nameScore : 0, tagScore, descriptionScore);
}

function groupByCategory(): EmojiGroup[] {
  const groups: EmojiGroup[] = [];
  for (const entry of gemoji) {
    const name = HEADINGS[entry.category] ?? entry.category;
    const last = groups.at(-1);
    if (last?.name === name) last.emoji.push(entry);
    else groups.push({ name, emoji: [entry] });
  }
  return groups;
}
