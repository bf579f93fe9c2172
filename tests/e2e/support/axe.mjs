// Checks a page with axe.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { root } from "./programs.mjs";

const { source: AXE_SOURCE } = createRequire(`${root}/web/package.json`)("axe-core");

/** The WCAG 2.2 rules up to AA that a program can check. */
const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice"];

/** Checks all `RULES` in the light theme, and only colour contrast in the dark theme. */
export async function assert_accessible(page, where) {
  // Loading axe takes longer than most checks, so each page loads it once.
  if (await page.evaluate(() => !globalThis.axe)) await page.evaluate(AXE_SOURCE);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await page.waitForFunction((theme) => document.documentElement.dataset.theme === theme, colorScheme);
    // The dark theme differs only in its colours, so it needs only the check of their contrast.
    const runOnly = colorScheme === "light" ? { type: "tag", values: RULES } : { type: "rule", values: ["color-contrast"] };
    const { violations, passed } = await page.evaluate(async (runOnly) => {
      // `resultTypes` spares axe from describing every element that passes.
      const { violations, passes } = await globalThis.axe.run(document, { runOnly, resultTypes: ["violations"] });
      return { violations, passed: passes.length };
    }, runOnly);
    assert.ok(passed > 0, `${where}, ${colorScheme}: no rule has applied`);
    const told = violations.map(({ id, help, nodes }) => `${id}: ${help}\n  ${nodes.map((n) => `${n.html.slice(0, 200)} ${n.failureSummary}`).join("\n  ")}`);
    assert.deepEqual(told, [], `${where}, ${colorScheme}`);
  }
}
