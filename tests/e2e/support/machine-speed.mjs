// Measures how slow the machine is at the moment. Shared virtual machines have phases in which everything takes three
// times as long, even by the clock of a single thread. A fixed limit for a time would then fail whatever the web app does.

/** The time that one sample in `slowdown` takes on the slowest machine for which the tests' limits are meant, in ms. */
const REFERENCE_MS = 200;
/** No limit is stretched further than this, so that a slow machine cannot hide every defect. */
const SLOWDOWN_MAX = 4;

/**
 * Returns the factor by which a test must stretch its limits: 1 on a machine as fast as the reference or faster, and 2
 * on one half as fast. It times a fixed amount of layout in an empty page, so our web app has no influence on the result.
 */
export async function slowdown(browser) {
  const page = await browser.newPage();
  const took = await page.evaluate(() => {
    const lay_out = (round) => {
      document.body.innerHTML = `<p>round <b>${round}</b> ${"of some words ".repeat(20)}</p>`.repeat(200);
      return document.body.offsetHeight;
    };
    // The first round loads the fonts.
    lay_out(0);
    const samples = [1, 2, 3].map((sample) => {
      const begin = performance.now();
      for (let round = 0; round < 5; round++) lay_out(5 * sample + round);
      return performance.now() - begin;
    });
    return samples.sort((a, b) => a - b)[1];
  });
  await page.close();
  const factor = Math.min(SLOWDOWN_MAX, Math.max(1, took / REFERENCE_MS));
  if (factor > 1) console.log(`the machine is slow: limits are stretched by ${factor.toFixed(1)}`);
  return factor;
}
