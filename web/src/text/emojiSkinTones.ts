/** Reads the skin tones at the end of an emoji's name, and applies them to the emoji. */

/** Slack names a tone by its number, and Mattermost by a suffix. `_medium_light…` precedes `_light…`, which ends it. */
const SKIN_TONES = [
  { number: "3", suffix: "_medium_light_skin_tone", modifier: "\u{1f3fc}" },
  { number: "5", suffix: "_medium_dark_skin_tone", modifier: "\u{1f3fe}" },
  { number: "2", suffix: "_light_skin_tone", modifier: "\u{1f3fb}" },
  { number: "4", suffix: "_medium_skin_tone", modifier: "\u{1f3fd}" },
  { number: "6", suffix: "_dark_skin_tone", modifier: "\u{1f3ff}" },
];

const JOINER = "\u200d";

/** These emoji of two people are one character. For two different tones, Unicode spells them in these parts. */
const PAIRS: Record<string, string[]> = {
  "🤝": ["🫱", "🫲"],
  "👫": ["👩", "🤝", "👨"],
  "👬": ["👨", "🤝", "👨"],
  "👭": ["👩", "🤝", "👩"],
  "💏": ["🧑", "❤️", "💋", "🧑"],
  "💑": ["🧑", "❤️", "🧑"],
};

/** Families have no skin tones, although their members do. */
const FAMILY = /👪|\u200d[👦👧🧒]/u;
const PERSON = /^(\p{Emoji_Modifier_Base})\ufe0f?/u;

/** Returns the name without its tones, and their modifiers. */
export function splitSkinTones(name: string): { base: string; tones: string[] } {
  const [first = "", numbers] = name.split("::skin-tone-");
  if (numbers !== undefined) {
    const rows = numbers.split("-").flatMap((number) => SKIN_TONES.filter((tone) => tone.number === number));
    return { base: first, tones: rows.map((tone) => tone.modifier) };
  }
  const last = SKIN_TONES.find((tone) => name.endsWith(tone.suffix));
  if (!last) return { base: name, tones: [] };
  const { base, tones } = splitSkinTones(name.slice(0, -last.suffix.length));
  return { base, tones: [...tones, last.modifier] };
}

/** An emoji that cannot have these tones stays as it is. */
export function withSkinTones(emoji: string, tones: string[]): string {
  const [first, second, ...more] = new Set(tones);
  if (first === undefined || more.length > 0 || FAMILY.test(emoji)) return emoji;
  const parts = (second === undefined ? undefined : PAIRS[emoji]) ?? emoji.split(JOINER);
  // The people of a sequence stand at its ends. A hand between them has no tone.
  const last = parts.length - 1;
  const hasTwoPeople = last > 0 && PERSON.test(parts[last] ?? "");
  if (second !== undefined && !hasTwoPeople) return emoji;
  const toned = parts.map((part, at) => {
    if (at === 0) return part.replace(PERSON, `$1${first}`);
    return at === last ? part.replace(PERSON, `$1${second ?? first}`) : part;
  });
  return toned.join(JOINER);
}
