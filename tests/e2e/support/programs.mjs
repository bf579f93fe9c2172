// Starts the built programs on free ports with separate folders, and stops them by their process ids.

import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join, resolve as resolve_path } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const root = join(import.meta.dirname, "../../..");

/** The folder in which cargo puts the built programs. */
export const target = resolve_path(root, process.env.CARGO_TARGET_DIR || cargo_metadata().target_directory);
// Playwright's workers inherit the variable, so that only the runner asks cargo.
process.env.CARGO_TARGET_DIR = target;

function cargo_metadata() {
  const words = ["metadata", "--no-deps", "--format-version", "1", "--offline"];
  return JSON.parse(execFileSync("cargo", words, { cwd: root, maxBuffer: 1 << 26, encoding: "utf8" }));
}

/** A shell or a client whose terminal has just closed may still save its history. Node's `maxRetries` skips such new files. */
function remove_folder(folder, passes = 20) {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch (error) {
    if (error.code !== "ENOTEMPTY" || passes === 1) throw error;
    remove_folder(folder, passes - 1);
  }
}

/** The folder of the programs. `CHAT_PROGRAMS` selects another build than cargo's default one. */
export const programs = resolve_path(root, process.env.CHAT_PROGRAMS ?? join(target, "debug"));

/** Returns the path of a built program. */
export const program = (name) => join(programs, name);

/** Returns the path of the first of these programs that is installed. */
export const on_path = (...names) =>
  names.flatMap((name) => (process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, name))).find(existsSync);

/** A synchronous command blocks the timer of its story, so it needs a limit of its own. */
export const COMMAND_TIMEOUT = /** @type {const} */ ({ timeout: 120_000, killSignal: "SIGKILL" });

/** Runs a command of `chat` in this environment, and returns its output. */
export const run_chat = (words, env) =>
  execFileSync(program("chat"), words, { ...COMMAND_TIMEOUT, env, stdio: "pipe", encoding: "utf8" });

/** A story that fails during its set-up has not yet arranged for its programs to end. */
const children = new Set();
process.on("exit", () => children.forEach((child) => child.kill("SIGKILL")));

/** Browsers and `fetch` block some ports, of which 10080 is the highest. */
const FIRST_PORT = 10_081;
const PORT_RANGES = 44;
const PORTS_IN_RANGE = 500;

const random_below = (count) => Math.floor(Math.random() * count);

/** A port looks free until its program has bound it. So each worker has a range of its own, and hands it out in turn. */
const port_range = Number(process.env.TEST_PARALLEL_INDEX ?? random_below(PORT_RANGES)) % PORT_RANGES;
let port_number = random_below(PORTS_IN_RANGE);

/**
 * Returns a free address for a program that will restart on it. The port is below the system's range of ephemeral
 * ports. Otherwise, while the program is stopped, a reconnecting client could get the same port as its source port, and
 * could even connect to itself.
 */
export async function lasting_address() {
  for (;;) {
    const port = FIRST_PORT + port_range * PORTS_IN_RANGE + (port_number++ % PORTS_IN_RANGE);
    const server = createServer();
    const is_free = await new Promise((resolve) => {
      server.once("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => resolve(true));
    });
    await new Promise((resolve) => server.close(resolve));
    if (is_free) return `127.0.0.1:${port}`;
  }
}

/** Creates a folder for one test with data, state and configuration; `close` deletes it. */
export function workspace() {
  const folder = mkdtempSync(join(tmpdir(), "chat-e2e-"));
  writeFileSync(join(folder, "secret"), "e2e".repeat(16), { mode: 0o600 });
  return {
    folder,
    secret: join(folder, "secret"),
    env: (extra = {}) => ({
      PATH: process.env.PATH,
      HOME: folder,
      LANG: "C.UTF-8",
      TZ: "UTC",
      XDG_DATA_HOME: join(folder, "data"),
      XDG_CONFIG_HOME: join(folder, "config"),
      XDG_STATE_HOME: join(folder, "state"),
      XDG_RUNTIME_DIR: folder,
      ...extra,
    }),
    close: () => remove_folder(folder),
  };
}

/**
 * Starts a program, and waits until it is ready to serve. In the result, `ready` is the line of JSON that the program
 * prints when it is ready. `kill` sends SIGKILL and `stop` sends SIGTERM; both wait for the program to exit. `pause`
 * suspends the program until `resume`, and `output` returns what it has printed. `file` replaces the built program.
 */
export async function start(name, args, space, { env = {}, deadline_ms = 20_000, file = program(name) } = {}) {
  const folder = join(space.folder, "logs");
  mkdirSync(folder, { recursive: true });
  const log_file = join(folder, `${name}-${Date.now()}.log`);
  const log = openSync(log_file, "w");
  const child = spawn(file, [...args, "--ready-fd", "3"], {
    env: space.env(env),
    stdio: ["ignore", log, log, "pipe"],
  });
  children.add(child.once("exit", () => children.delete(child)));
  const gone = new Promise((resolve) => child.once("exit", (code, signal) => resolve({ code, signal })));
  const ready = await new Promise((resolve, reject) => {
    let line = "";
    const timer = setTimeout(() => reject(new Error(`${name} is not ready after ${deadline_ms} ms`)), deadline_ms);
    child.stdio[3].on("data", (chunk) => {
      line += chunk;
      if (!line.includes("\n")) return;
      clearTimeout(timer);
      resolve(JSON.parse(line.split("\n")[0]));
    });
    gone.then(({ code }) => {
      clearTimeout(timer);
      reject(new Error(`${name} ended with ${code} before it was ready: ${readFileSync(log_file, "utf8").slice(-2000)}`));
    });
  });
  const end = (signal) => {
    child.kill(signal);
    return gone;
  };
  return {
    ready,
    pid: child.pid,
    gone,
    output: () => readFileSync(log_file, "utf8"),
    kill: () => end("SIGKILL"),
    stop: () => end("SIGTERM"),
    pause: () => child.kill("SIGSTOP"),
    resume: () => child.kill("SIGCONT"),
  };
}

/**
 * Repeats `attempt` until it returns a truthy value without throwing, or until the deadline. It waits for programs,
 * terminals and files; for a page, use Playwright's `expect`.
 */
export async function until(what, attempt, deadline_ms = 15_000) {
  const end = Date.now() + deadline_ms;
  let last;
  for (;;) {
    try {
      const value = await attempt();
      if (value) return value;
      last = new Error(`got ${JSON.stringify(value)}`);
    } catch (error) {
      last = error;
    }
    if (Date.now() > end) throw new Error(`${what}: not within ${deadline_ms} ms (${last.message})`, { cause: last });
    await sleep(50);
  }
}

/** Returns how often `text` occurs in `screen`. */
export const count = (screen, text) => screen.split(text).length - 1;
