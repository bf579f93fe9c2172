import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { cpuTimeMs } from "../cpuTime";
import { COMMON_EMOJI, emojiGroups, findEmoji } from "./emoji";
import { EMOJI_BY_NAME, withEmoji } from "./emojiNames";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

describe("names in a text", () => {
  const { cases } = JSON.parse(read("tests/cases/emoji.json")) as {
    cases: { typed: string; sent: string }[];
  };

  test.each(cases)("$typed is sent as in the terminal", ({ typed, sent }) => {
    expect(withEmoji(typed)).toBe(sent);
  });

  test("every name of the table is converted", () => {
    const wrong = [...EMOJI_BY_NAME].filter(([name, emoji]) => withEmoji(`:${name}:`) !== emoji);
    expect(wrong).toEqual([]);
  });

  test.each([
    [":man-shrugging::skin-tone-3:", "🤷🏼‍♂️"],
    [":v::skin-tone-6:", "✌🏿"],
    [":wave_medium_light_skin_tone:", "👋🏼"],
    [":handshake::skin-tone-2-6:", "🫱🏻‍🫲🏿"],
    [":handshake_light_skin_tone_dark_skin_tone:", "🫱🏻‍🫲🏿"],
    [":people_holding_hands::skin-tone-4:", "🧑🏽‍🤝‍🧑🏽"],
    [":wave::skin-tone-2-6:", "👋"],
    [":family_man_boy::skin-tone-2:", "👨‍👦"],
    [":tada::skin-tone-2:", "🎉"],
    [":constructor: :our-logo::tada:", ":constructor: :our-logo:🎉"],
    ["an unclosed ` :tada:", "an unclosed ` 🎉"],
  ])("%s becomes %s", (typed, sent) => expect(withEmoji(typed)).toBe(sent));

  test("a long text of colons or backticks is converted quickly", () => {
    const ticks = Array.from({ length: 88 }, (_, n) => "`".repeat(n + 1)).join(" ");
    for (const text of [":a".repeat(2000), "`".repeat(4000), `a ${ticks}`]) {
      const start = cpuTimeMs();
      withEmoji(text);
      expect(cpuTimeMs() - start).toBeLessThan(200);
    }
  });
});

describe("the picker", () => {
  test.each([
    ["check", "✅"],
    ["heart", "❤️"],
    ["checkered", "🏁"],
    ["Thinking face", "🤔"],
    [":large_green_circle:", "🟢"],
    ["umbrella", "☂️"],
  ])("%s finds %s first", (query, emoji) => expect(findEmoji(query, 1)[0]?.emoji).toBe(emoji));

  test("a tag finds its emoji", () => {
    expect(findEmoji("hooray", 5).map(({ emoji }) => emoji)).toContain("🎉");
  });

  test("it begins with the recent emoji, and then the common ones", () => {
    const [recent, common] = emojiGroups(["🚀", "no emoji", "🔥"]).map((group) => group.emoji);
    expect(recent?.map(({ emoji }) => emoji)).toEqual(["🚀", "🔥"]);
    expect(common?.map(({ emoji }) => emoji)).toEqual(COMMON_EMOJI);
    expect(emojiGroups([])[0]?.name).toBe("Common");
  });

  test("the common emoji are the terminal's quick reactions", () => {
    const list = /QUICK_REACTIONS: .* = &(\[.*\]);/.exec(read("src/tui/text/emoji.rs"))?.[1];
    expect(JSON.parse(list ?? "[]")).toEqual(COMMON_EMOJI);
  });

  test("each emoji has a name that works in a message", () => {
    const all = emojiGroups([]).flatMap((group) => group.emoji);
    expect(all.filter(({ names }) => !EMOJI_BY_NAME.has(names[0] ?? ""))).toEqual([]);
  });
});
