import { expect, test } from "vitest";

test("views take text sizes, spacing, radii and colours from the scale", () => {
  const views = Object.entries(
    import.meta.glob<string>("./**/*.tsx", { query: "?raw", import: "default", eager: true }),
  );
  const offScale =
    /\b(text|gap|rounded|[pm][xytrbl]?)-\[(?!0px)[\d.]+(px|rem)\]|\b(text|bg|border)-\[#|rounded-(sm|md|2xl)/g;
  expect(views.length).toBeGreaterThan(50);
  expect(
    views.flatMap(([path, source]) => source.match(offScale)?.map((found) => `${path}: ${found}`) ?? []),
  ).toEqual([]);
});
