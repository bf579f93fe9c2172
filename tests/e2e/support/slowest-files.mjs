// A reporter that lists the slowest files. Playwright's own list leaves out the files that ran in several workers.

import { basename } from "node:path";

const FILES_SHOWN = 10;

export default class SlowestFiles {
  /** @type {Map<string, number>} */
  seconds = new Map();

  onTestEnd(test, result) {
    const file = basename(test.location.file);
    this.seconds.set(file, (this.seconds.get(file) ?? 0) + result.duration / 1000);
  }

  onEnd() {
    const slowest = [...this.seconds].sort(([, a], [, b]) => b - a).slice(0, FILES_SHOWN);
    for (const [file, seconds] of slowest) console.log(`${seconds.toFixed(1).padStart(7)} s  ${file}`);
  }
}
