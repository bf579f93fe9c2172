// @ts-check
// Seeded random numbers, and texts whose words are distributed like those of a language.

import { range } from "./team.mjs";

const WORDS = 30_000;
const LETTERS = "eeettaaooiinnsshhrrdlucmfwypbgvk";
const CHINESE_CHARACTERS = 3000;
const CHINESE_SHARE = 0.1;
const MENTION_SHARE = 0.06;
const ULID_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

export class Random {
  /** @param {number} seed */
  constructor(seed) {
    this.state = Math.imul(seed + 1, 0x9e3779b9) || 1;
  }

  /** Returns a number from 0 up to 1, by xorshift. */
  next() {
    this.state ^= this.state << 13;
    this.state ^= this.state >>> 17;
    this.state ^= this.state << 5;
    return (this.state >>> 0) / 2 ** 32;
  }

  /** @type {<T>(items: ArrayLike<T>) => T} */
  pick = (items) => items[Math.floor(this.next() * items.length)];

  /** Returns a rank below `count` by Zipf's law: the nth is 1/n as frequent as the first. */
  rank(count) {
    return Math.floor((count + 1) ** this.next()) - 1;
  }

  characters(alphabet, count) {
    let text = "";
    while (text.length < count) text += this.pick(alphabet);
    return text;
  }
}

const spelling = new Random(0);
const VOCABULARY = range(WORDS).map((rank) =>
  spelling.characters(LETTERS, rank < 100 ? 2 + spelling.next() * 2 : 3 + spelling.next() * 6),
);

/** @param {Random} random */
export const word = (random) => VOCABULARY[random.rank(WORDS)];

/**
 * Returns a text of 14 words on average. Some texts are Chinese, and some mention one of `people`.
 *
 * @param {Random} random
 * @param {string[]} people
 */
export function message_text(random, people) {
  const words = range(Math.min(200, Math.ceil(2 - 11.5 * Math.log(1 - random.next()))));
  const character = () => String.fromCodePoint(0x4e00 + random.rank(CHINESE_CHARACTERS));
  const text =
    random.next() < CHINESE_SHARE
      ? words.map(() => character() + character()).join("")
      : words.map(() => word(random)).join(" ");
  return random.next() < MENTION_SHARE ? `@${random.pick(people)} ${text}` : text;
}

/** @param {Random} random */
export const alert_text = (random) =>
  `**FIRING** ${word(random)} on host${random.rank(200)}: ${word(random)} is at ${random.rank(10_000)} for 5 minutes`;

/**
 * Returns a ULID for this time in milliseconds, which is what the web app and the terminal client use as a nonce.
 *
 * @param {Random} random
 * @param {number} ms
 */
export function nonce(random, ms) {
  let time = "";
  for (let rest = Math.floor(ms); time.length < 10; rest = Math.floor(rest / 32))
    time = ULID_DIGITS[rest % 32] + time;
  return time + random.characters(ULID_DIGITS, 16);
}

/**
 * Returns the growing texts by which a bot streams an answer of about 3.7 kB.
 *
 * @param {Random} random
 * @param {number} edits
 */
export function streamed_texts(random, edits) {
  let whole = word(random);
  while (whole.length < 3700) whole += ` ${word(random)}`;
  const words = whole.split(" ");
  return range(edits).map((at) => words.slice(0, Math.ceil(((at + 1) / edits) * words.length)).join(" "));
}
