import { describe, expect, test } from "vitest";
import { coversViewport, rowsToRender } from "./rowRange";
import { PrefixSums } from "./prefixSums";

function seededRandom(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 1_103_515_245 + 12_345) & 0x7fffffff;
    return state % below;
  };
}

function checkSums(sums: PrefixSums, values: number[]): void {
  expect(sums.length).toBe(values.length);
  let sum = 0;
  values.forEach((value, i) => {
    expect([sums.at(i), sums.sumBefore(i)]).toEqual([value, sum]);
    if (value > 0) expect([sums.indexAt(sum), sums.indexAt(sum + value - 0.5)]).toEqual([i, i]);
    sum += value;
  });
  expect(sums.total).toBe(sum);
}

describe("prefix sums", () => {
  test("the sums stay right after random insertions, removals and changes", () => {
    for (let seed = 1; seed <= 6; seed++) {
      const random = seededRandom(seed);
      const sums = new PrefixSums();
      let values: number[] = [];
      for (let step = 0; step < 60; step++) {
        const at = random(3) === 0 ? values.length : random(values.length + 1);
        const removed = Math.min(random(4), values.length - at);
        const added = Array.from({ length: random(7) }, () => random(90) + 1);
        sums.splice(at, removed, added);
        values = [...values.slice(0, at), ...added, ...values.slice(at + removed)];
        if (values.length > 0) {
          const changed = random(values.length);
          sums.set(changed, (values[changed] = random(90) + 1));
        }
        checkSums(sums, values);
      }
    }
  });

  test("for a position outside of all rows, `indexAt` returns the first or the last row", () => {
    const sums = new PrefixSums();
    expect(sums.indexAt(10)).toBe(0);
    sums.splice(0, 0, [10, 20, 30]);
    expect([sums.indexAt(-5), sums.indexAt(60), sums.indexAt(1e9)]).toEqual([0, 2, 2]);
  });

  test("a list of a hundred thousand heights takes more at both ends", () => {
    const sums = new PrefixSums();
    sums.splice(0, 0, new Array<number>(100_000).fill(40));
    sums.splice(0, 0, new Array<number>(100).fill(50));
    for (let i = 0; i < 100; i++) sums.splice(sums.length, 0, [30]);
    expect(sums.total).toBe(4_000_000 + 5000 + 3000);
  });
});

describe("which rows to render", () => {
  const sums = new PrefixSums();
  sums.splice(0, 0, new Array<number>(1000).fill(10));

  test("`rowsToRender` returns the visible rows, and one view more on each side", () => {
    expect(rowsToRender(sums, { top: 5000, height: 200 })).toEqual({ first: 480, end: 541 });
    expect(rowsToRender(sums, { top: 0, height: 200 })).toEqual({ first: 0, end: 41 });
    expect(rowsToRender(sums, { top: 9800, height: 200 })).toEqual({ first: 960, end: 1000 });
    expect(rowsToRender(new PrefixSums(), { top: 0, height: 200 })).toEqual({ first: 0, end: 0 });
  });

  test("`coversViewport` returns false when the reader comes near the end of the rendered rows", () => {
    const range = rowsToRender(sums, { top: 5000, height: 200 });
    expect(coversViewport(range, sums, { top: 5100, height: 200 })).toBe(true);
    expect(coversViewport(range, sums, { top: 5150, height: 200 })).toBe(false);
    expect(coversViewport(range, sums, { top: 4850, height: 200 })).toBe(false);
  });

  test("the number of rendered rows depends on the height of the view, not on the room", () => {
    for (const top of [-1e6, 0, 3333, 9999, 1e9]) {
      const { first, end } = rowsToRender(sums, { top, height: 200 });
      expect(end - first).toBeLessThanOrEqual(61);
    }
  });
});
