// Runs a program in a real terminal (tmux), in which the test types and reads as a user would.

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";

import { until } from "./programs.mjs";

/** Starts a separate tmux server, so that the test affects no other tmux session. */
export function terminals(space) {
  const socket = `chat-e2e-${process.pid}-${randomBytes(4).toString("hex")}`;
  const tmux = (...args) =>
    execFileSync("tmux", ["-L", socket, ...args], { env: space.env({ TERM: "xterm-256color" }), encoding: "utf8" });
  let count = 0;

  /** Runs `command` (a list of words) in a window of `columns` by `rows`. */
  function open(command, { columns = 100, rows = 30 } = {}) {
    const name = `w${count++}`;
    const words = command.map((word) => `'${String(word).replaceAll("'", "'\\''")}'`).join(" ");
    // The shell outlives the program, so that the test can read the final screen.
    tmux("-f", "/dev/null", "new-session", "-d", "-s", name, "-x", columns, "-y", rows, `${words}; echo "[ended $?]"; cat`);
    tmux("set-option", "-t", name, "-g", "escape-time", "0");
    const screen = () => tmux("capture-pane", "-p", "-t", name);
    return {
      screen,
      /** Returns the screen together with all lines that have scrolled off its top. */
      all: () => tmux("capture-pane", "-p", "-S", "-", "-t", name),
      /** Returns the screen with colours and styles, as escape sequences. */
      coloured: () => tmux("capture-pane", "-e", "-p", "-t", name),
      title: () => tmux("display-message", "-p", "-t", name, "#{pane_title}").trim(),
      type: (text) => tmux("send-keys", "-t", name, "-l", "--", text),
      press: (...keys) => tmux("send-keys", "-t", name, ...keys),
      say: (text) => {
        tmux("send-keys", "-t", name, "-l", "--", text);
        tmux("send-keys", "-t", name, "Enter");
      },
      /** Pastes a text as a bracketed paste, as terminals do. */
      paste: (text) => {
        tmux("set-buffer", "-b", name, "--", text);
        tmux("paste-buffer", "-p", "-r", "-d", "-b", name, "-t", name);
      },
      resize: (columns, rows) => tmux("resize-window", "-t", name, "-x", columns, "-y", rows),
      shows: (text, deadline_ms) =>
        until(`the terminal shows ${JSON.stringify(text)}`, () => screen().includes(text), deadline_ms).catch((error) => {
          throw new Error(`${error.message}; it shows:\n${screen()}`);
        }),
      /**
       * Waits until the screen stops changing, and returns it. During a redraw, a line may appear twice or not at all.
       */
      settled: async () => {
        let before;
        await until("the screen stands still", () => {
          const now = screen();
          const same = now === before;
          before = now;
          return same;
        });
        return before;
      },
      close: () => tmux("kill-session", "-t", name),
    };
  }

  return {
    open,
    close: () => {
      try {
        if (count > 0) tmux("kill-server");
      } catch {
        // The tmux server has already exited, because its last window has closed.
      }
    },
  };
}
