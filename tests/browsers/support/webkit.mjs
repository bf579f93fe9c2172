// Drives WebKitGTK's MiniBrowser over classic WebDriver (https://www.w3.org/TR/webdriver2/). It has no headless mode,
// so it gets a virtual display.
// @ts-check

import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";

import { lasting_address, until } from "../../e2e/support/programs.mjs";
import { DEADLINE_MS } from "./driver.mjs";

/** @import { Driver, Surroundings } from "./driver.mjs" */

/** WebDriver's codes for the keys that type no character. */
const KEY_CODES = {
  ArrowUp: "\uE013",
  Control: "\uE009",
  Enter: "\uE007",
  Escape: "\uE00C",
  Shift: "\uE008",
};

/** These settings let WebKit run without a graphics card or a desktop session. */
const WITHOUT_DESKTOP = {
  WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  NO_AT_BRIDGE: "1",
};

/**
 * @param {Surroundings} surroundings
 * @returns {Promise<Driver>}
 */
export async function start_webkit(surroundings) {
  const display = await start_display(surroundings);
  const command = await start_session(display, surroundings);
  const perform = (type, actions) => command("POST", "/actions", { actions: [{ type, id: type, actions }] });
  const move_to = (point) => ({ type: "pointerMove", ...point });

  return {
    open: (url) => command("POST", "/url", { url }),
    evaluate: (script, ...args) =>
      command("POST", "/execute/sync", { script: `return (${script})(...arguments)`, args }),
    move_mouse: (point) => perform("pointer", [move_to(point)]),
    click: (point) =>
      perform("pointer", [
        move_to(point),
        { type: "pointerDown", button: 0 },
        { type: "pointerUp", button: 0 },
      ]),
    type: (text) =>
      perform(
        "key",
        Array.from(text).flatMap((character) => key_actions([character])),
      ),
    press: (...keys) => perform("key", key_actions(keys)),
    async choose_file(selector, path) {
      const reference = await command("POST", "/element", { using: "css selector", value: selector });
      const [id] = Object.values(reference);
      await command("POST", `/element/${id}/value`, { text: path });
    },
    resize: (size) => command("POST", "/window/rect", size),
    screenshot: async () => Buffer.from(await command("GET", "/screenshot"), "base64"),
  };
}

/** @param {string[]} keys */
function key_actions(keys) {
  const values = keys.map((key) => KEY_CODES[key] ?? key);
  return [
    ...values.map((value) => ({ type: "keyDown", value })),
    ...values.toReversed().map((value) => ({ type: "keyUp", value })),
  ];
}

/**
 * Starts an X server, and returns the name of its display.
 * @param {Surroundings} surroundings
 */
async function start_display(surroundings) {
  // The server then listens only on an abstract socket, which leaves no file behind.
  const args = ["-displayfd", "3", "-nolisten", "tcp", "-nolisten", "unix", "-screen", "0", "1280x900x24"];
  const server = await start_group("Xvfb", args, surroundings);
  let output = "";
  server.stdio[3]?.on("data", (chunk) => (output += chunk));
  await until("Xvfb names its display", () => output.endsWith("\n"), DEADLINE_MS);
  return `:${output.trim()}`;
}

/**
 * Starts the driver and the browser, and returns a function that sends a command of their session.
 * @param {string} display
 * @param {Surroundings} surroundings
 */
async function start_session(display, surroundings) {
  const url = new URL(`http://${await lasting_address()}`);
  const env = { ...surroundings.env, ...WITHOUT_DESKTOP, DISPLAY: display };
  await start_group("WebKitWebDriver", [`--host=${url.hostname}`, `--port=${url.port}`], {
    ...surroundings,
    env,
  });
  await until("WebKitWebDriver answers", () => request("GET", `${url}status`), DEADLINE_MS);

  const capabilities = { alwaysMatch: { timeouts: { script: DEADLINE_MS } } };
  const { sessionId } = await request("POST", `${url}session`, { capabilities });
  return (method, path, body) => request(method, `${url}session/${sessionId}${path}`, body);
}

async function request(method, url, body) {
  const response = await fetch(url, {
    method,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(DEADLINE_MS),
  });
  const { value } = await response.json();
  if (!response.ok) throw new Error(`${method} ${url}: ${value.error}: ${value.message}`);
  return value;
}

/**
 * Starts a program in a new process group, so that all its descendants can end with the test.
 * @param {string} name
 * @param {string[]} args
 * @param {Surroundings} surroundings
 */
async function start_group(name, args, { env, log_file, on_end }) {
  const log = openSync(log_file, "a");
  const child = spawn(name, args, { env, detached: true, stdio: ["ignore", log, log, "pipe"] });
  closeSync(log);
  await once(child, "spawn");
  const exited = once(child, "exit");
  const kill = () => {
    try {
      process.kill(-Number(child.pid), "SIGKILL");
    } catch {
      // The whole group has ended already.
    }
  };
  process.once("exit", kill);
  on_end(async () => {
    process.off("exit", kill);
    kill();
    await exited;
  });
  return child;
}
