// Simulates another machine in the office network: a network namespace with one address, and a browser in it.

import { execFileSync } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { HEADLESS_SHELL } from "./browser.mjs";

const ip = (...args) => execFileSync("ip", args, { stdio: ["ignore", "pipe", "pipe"] });

/** Returns whether this process may create network namespaces, for which it must run as root. */
export const can_make_lan = () => process.getuid?.() === 0;

/**
 * Creates a network namespace that simulates another machine, and a script that starts a browser in it. In the result,
 * `chromium` is the script's path, and `server` is the address at which that browser reaches this machine.
 */
export function lan(folder) {
  const name = `chat-e2e-${process.pid}`;
  const [here, there] = [`ce${process.pid}a`, `ce${process.pid}b`].map((one) => one.slice(-15));
  // RFC 2544 reserves 198.18.0.0/15 for tests, so these addresses belong to no real machine.
  const block = `198.18.${process.pid % 250}`;
  const close = () => {
    try {
      ip("netns", "del", name);
    } catch {
      // The namespace does not exist, because its creation failed.
    }
  };
  try {
    ip("netns", "add", name);
    ip("link", "add", here, "type", "veth", "peer", "name", there, "netns", name);
    ip("addr", "add", `${block}.1/30`, "dev", here);
    ip("link", "set", here, "up");
    ip("-n", name, "addr", "add", `${block}.2/30`, "dev", there);
    ip("-n", name, "link", "set", there, "up");
    ip("-n", name, "link", "set", "lo", "up");
  } catch (error) {
    close();
    throw error;
  }
  const chromium = join(folder, "chromium-elsewhere");
  writeFileSync(chromium, `#!/bin/sh\nexec ip netns exec ${name} ${HEADLESS_SHELL} "$@"\n`);
  chmodSync(chromium, 0o755);
  return { server: `${block}.1`, chromium, close };
}
