import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { REQUIRED_CSS } from "./supported";

const read = (path: string) => readFileSync(new URL(path, import.meta.url), "utf8").replace(/\s+/g, " ");

test("the styles hide the notice for old browsers exactly where the script starts", () => {
  expect(read("../styles.css")).toContain(`@supports ${REQUIRED_CSS} { #old-browser { display: none;`);
});

test("the notice and the manual name the browsers for which the build compiles", () => {
  const targets = [...read("../../vite.config.ts").matchAll(/"(chrome|firefox|safari|ios)([\d.]+)"/g)];
  expect(targets).toHaveLength(4);
  for (const path of ["../../index.html", "../../../docs/BROWSER.md"])
    for (const [, name, version] of targets)
      expect(read(path).toLowerCase(), path).toContain(`${name} ${version}`);
});

test("no script calls a function that the oldest browsers lack", () => {
  const sources = import.meta.glob<string>(["../**/*.{ts,tsx}", "../../public/*.js", "!../**/*.test.ts"], {
    query: "?raw",
    import: "default",
    eager: true,
  });
  // The type check knows the language only up to ES2023, but it knows the newest functions of browsers.
  const tooNew =
    /\b(AbortSignal\.any|URL\.(canParse|parse)|Response\.json|checkVisibility|requestIdleCallback|requestClose|startViewTransition)\(/g;
  const calls = Object.entries(sources)
    .filter(([path]) => !/\/test[A-Z]/.test(path))
    .flatMap(([path, source]) => source.match(tooNew)?.map((call) => `${path}: ${call}`) ?? []);
  expect(calls).toEqual([]);
});
