// Runs programs inside the drill's namespaces. Whatever still runs at the end dies with them.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export const LOGS = process.env.DRILL_LOGS;
assert.ok(LOGS, "the drill changes the network and /etc, so only tests/drill/run may start it");

export const CHAT = "/run/drill/packages/current/chat";

/** It has no proxy, and no authorities other than those in /etc. */
export const ENVIRONMENT = {
  PATH: "/usr/sbin:/usr/bin:/sbin:/bin",
  HOME: "/run/drill/tmp",
  TMPDIR: "/run/drill/tmp",
  TMUX_TMPDIR: "/run/drill/tmp",
  LANG: "C.UTF-8",
  TZ: "UTC",
};

/** Creates a folder that lasts as long as the drill. */
export function folder(name) {
  mkdirSync(`/run/drill/${name}`, { recursive: true });
  return `/run/drill/${name}`;
}

/** Runs a program to its end, and returns its exit code and its output. */
export function attempt([file, ...args], { input = "", env = {}, deadline_ms = 120_000 } = {}) {
  const options = { env: { ...ENVIRONMENT, ...env }, timeout: deadline_ms, killSignal: "SIGKILL" };
  const child = spawn(file, args, options);
  const printed = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"]) child[stream].on("data", (text) => (printed[stream] += text));
  child.stdin.on("error", () => {}).end(input);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve({ code, ...printed }));
  });
}

/** Runs a program that must succeed, and returns its standard output. */
export async function run(command, options) {
  const { code, stdout, stderr } = await attempt(command, options);
  assert.equal(code, 0, `${command.join(" ")} ended with ${code}:\n${stdout}${stderr}`);
  return stdout;
}

/** Starts a program whose output goes to the log `name`. */
export function start(name, [file, ...args], env = {}) {
  const path = `${LOGS}/${name}.log`;
  const log = openSync(path, "w");
  const child = spawn(file, args, { env: { ...ENVIRONMENT, ...env }, stdio: ["ignore", log, log] });
  const gone = new Promise((resolve) => child.once("exit", resolve));
  return {
    pid: child.pid,
    output: () => readFileSync(path, "utf8"),
    signal: (signal) => child.kill(signal),
    kill: () => (child.kill("SIGKILL"), gone),
  };
}

/** Repeats `look` until it returns a truthy value. It looks seldom, because many clients share the processors. */
export async function until(what, look, deadline_ms = 70_000, pause_ms = 200) {
  const end = performance.now() + deadline_ms;
  for (let last; ; await sleep(pause_ms)) {
    try {
      last = await look();
      if (last) return last;
    } catch (error) {
      last = error.message;
    }
    if (performance.now() > end) throw new Error(`${what}: not within ${deadline_ms} ms (${last})`);
  }
}

/** Says what the drill does now, since its waits are long. */
export const note = (text) => console.log(`${process.uptime().toFixed(0).padStart(4)} s  ${text}`);
