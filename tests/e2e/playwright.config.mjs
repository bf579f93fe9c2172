// Decides which stories run together. The projects `quick`, `waiting`, `main` and `self-tests` have each story of
// this folder once.

import { availableParallelism } from "node:os";
import { join } from "node:path";

import { target } from "./support/programs.mjs";

/** These files mostly wait for timers, so they run beside those that keep the processor busy. */
const WAITING = [
  "bot-copies",
  "bots",
  "busy-apps",
  "health-page",
  "node-failover",
  "offline-reading",
  "other-bridges",
  "reconnect",
  "terminal-offline",
  "transport",
  "unfit-servers",
].map((name) => `**/e2e/${name}.test.mjs`);

/** These stories need programs that `./test` builds or downloads only on request, or they take minutes. */
const ON_REQUEST = ["**/e2e/previous/*", "**/e2e/ready-made/*", "**/e2e/storm/*"];

/** These stories test the benchmarks, and not the product. */
const SELF_TESTS = ["**/e2e/simulated-clients.test.mjs"];

const BUSY_WORKERS = Math.max(2, availableParallelism() >> 1);
const WAITING_WORKERS = 3;

/** @type {import("../../web/node_modules/@playwright/test").PlaywrightTestConfig} */
export default {
  outputDir: join(target, "stories"),
  forbidOnly: true,
  retries: 0,
  timeout: 240_000,
  expect: { toPass: { timeout: 15_000, intervals: [50] } },
  workers: BUSY_WORKERS + WAITING_WORKERS,
  reporter: [["dot"], ["./support/slowest-files.mjs"]],
  reportSlowTests: null,
  use: {
    actionTimeout: 30_000,
    navigationTimeout: 30_000,
    // Animations cost a tenth more processor time, so only the project `quick` has them.
    reducedMotion: "reduce",
    // Snapshots of the DOM at each step cost a fifth more processor time. A failure attaches screenshots instead.
    trace: { mode: "retain-on-failure", screenshots: false, snapshots: process.env.CHAT_E2E_SNAPSHOTS === "1" },
  },
  projects: [
    { name: "quick", grep: /@quick/, testIgnore: ON_REQUEST, workers: BUSY_WORKERS, use: { reducedMotion: null } },
    { name: "waiting", grepInvert: /@quick/, testMatch: WAITING, workers: WAITING_WORKERS, fullyParallel: true },
    { name: "main", grepInvert: /@quick/, testIgnore: [...WAITING, ...SELF_TESTS, ...ON_REQUEST], workers: BUSY_WORKERS },
    { name: "self-tests", testMatch: SELF_TESTS, workers: WAITING_WORKERS, fullyParallel: true },
    { name: "previous", testDir: "previous", workers: 1 },
    { name: "storm", testDir: "storm", workers: 1, timeout: 900_000 },
    { name: "ready-made", testDir: "ready-made", workers: 1, timeout: 1_800_000 },
  ],
};
