import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { colourClass } from "./colour";

type Colour = [number, number, number];

const css = readFileSync(new URL("../styles.css", import.meta.url), "utf8");
const parse = (hex: string) => [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16)) as Colour;
const colours = (theme: string, name: string) =>
  [
    ...css.matchAll(new RegExp(`--color-${name}: light-dark\\((?<light>#\\w{6}), (?<dark>#\\w{6})\\)`, "g")),
  ].map(({ groups }) => parse(groups?.[theme] ?? ""));

const linear = (channel: number) =>
  channel / 255 <= 0.04045 ? channel / 255 / 12.92 : ((channel / 255 + 0.055) / 1.055) ** 2.4;

/** Returns the contrast ratio as WCAG 2.2 defines it. */
function contrast(one: Colour, other: Colour): number {
  const [a, b] = [one, other].map((colour) => {
    const [red, green, blue] = colour.map(linear) as Colour;
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
  }) as [number, number];
  return Math.max(a, b) / Math.min(a, b);
}

/** Returns the distance of two colours in the colour space Oklab. The distance tells how different the colours look. */
function distance(one: Colour, other: Colour): number {
  const [a, b] = [one, other].map((colour) => {
    const [red, green, blue] = colour.map(linear) as Colour;
    const l = Math.cbrt(0.4122 * red + 0.5363 * green + 0.0514 * blue);
    const m = Math.cbrt(0.2119 * red + 0.6807 * green + 0.1074 * blue);
    const s = Math.cbrt(0.0883 * red + 0.2817 * green + 0.63 * blue);
    return [
      0.2105 * l + 0.7936 * m - 0.0041 * s,
      1.978 * l - 2.4286 * m + 0.4506 * s,
      0.0259 * l + 0.7828 * m - 0.8087 * s,
    ];
  }) as [Colour, Colour];
  return Math.hypot(...a.map((value, i) => value - (b[i] ?? 0)));
}

/** `styles.css` fills an avatar's background with the colour of the name, at this opacity. */
const AVATAR_SHARE = 0.16;

describe.each(["light", "dark"])("the colours of names in the %s theme", (theme) => {
  const names = colours(theme, "author-\\d+");

  test("all twenty colours look different", () => {
    expect(names).toHaveLength(20);
    const pairs = names.flatMap((one, i) => names.slice(0, i).map((other) => distance(one, other)));
    expect(Math.min(...pairs)).toBeGreaterThan(0.09);
  });

  test("names and avatars have enough contrast on every background", () => {
    for (const ground of ["paper", "shade", "raised", "hover", "mention", "accent-soft"]) {
      const [behind] = colours(theme, ground);
      if (!behind) throw new Error(`no --color-${ground}`);
      for (const name of names) {
        const picture = name.map(
          (channel, i) => channel * AVATAR_SHARE + (behind[i] ?? 0) * (1 - AVATAR_SHARE),
        );
        expect(contrast(name, behind), ground).toBeGreaterThanOrEqual(4.5);
        expect(contrast(name, picture as Colour), ground).toBeGreaterThanOrEqual(4.5);
      }
    }
  });
});

test("a user always gets the same colour, and `styles.css` has a class for each colour", () => {
  const classes = new Set(Array.from({ length: 500 }, (_, i) => colourClass(`user${i}`)));
  expect(colourClass("user1")).toBe(colourClass("user1"));
  expect(classes.size).toBe(20);
  expect(css).toContain('@source inline("text-author-{0..19}")');
  for (const name of classes) expect(css).toContain(`${name.replace("text-", "--color-")}:`);
});
