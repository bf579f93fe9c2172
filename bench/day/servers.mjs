// @ts-check
// Starts the nodes and bridges of one measurement in a temporary folder, and ends them.

import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { lasting_address, start, workspace } from "../../tests/e2e/support/programs.mjs";
import { sum } from "./usage.mjs";

/** @typedef {Awaited<ReturnType<Servers["start_node"]>>} Node */
/** @typedef {Awaited<ReturnType<Servers["start_bridge"]>>} Bridge */

const START_DEADLINE_MS = 120_000;

/** @type {Set<Servers>} */
const open = new Set();
process.on("exit", () => {
  for (const servers of open) {
    servers.kill();
    servers.space.close();
  }
});
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

export class Servers {
  space = workspace();
  /** @type {(() => unknown)[]} Each ends a process, or clients that would try to reconnect. */
  endings = [];

  /** @param {string} programs The folder of `chat`, `chat-node` and `chat-web`. */
  constructor(programs) {
    this.programs = programs;
    open.add(this);
  }

  /**
   * Starts a node. It begins with a copy of the data folder `copy_of`, or works in the folder `data`.
   *
   * @param {string} name
   * @param {{ copy_of?: string, data?: string, args?: string[] }} [options]
   */
  async start_node(
    name,
    { copy_of, data = join(this.space.folder, name), args = ["--peer", "127.0.0.1:0"] } = {},
  ) {
    if (copy_of) copy_data(copy_of, data);
    const options = ["--name", name, "--data", data, "--listen", await lasting_address(), "--rate", "0"];
    const node = await this.start("chat-node", [...options, ...args]);
    const { listen: address, peer } = node.ready.nodes[0];
    /** Runs a command of `chat` for this node. */
    const shell = (...words) =>
      execFileSync(join(this.programs, "chat"), [...words, "--data", data], { env: this.space.env() });
    return { ...node, address, peer, data, shell };
  }

  /**
   * @param {{ address: string }} node
   * @param {string} [address] That of a former bridge.
   */
  async start_bridge(node, address) {
    address ??= await lasting_address();
    return { ...(await this.start("chat-web", ["--listen", address, "--node", node.address])), address };
  }

  async start(name, args) {
    const options = { file: join(this.programs, name), deadline_ms: START_DEADLINE_MS };
    const started = await start(name, [...args, "--secret-file", this.space.secret], this.space, options);
    this.endings.push(started.kill);
    return { ...started, pid: Number(started.pid) };
  }

  kill() {
    return Promise.all(this.endings.map((end) => end()));
  }

  async close() {
    await this.kill();
    open.delete(this);
    this.space.close();
  }
}

/**
 * Calls `work` with new servers, and ends them afterwards.
 *
 * @template T
 * @param {string} programs
 * @param {(servers: Servers) => Promise<T>} work
 */
export async function with_servers(programs, work) {
  const servers = new Servers(programs);
  try {
    return await work(servers);
  } finally {
    await servers.close();
  }
}

/** Copies a node's databases, and writes them to the disk, so that the node's first commit need not. */
export function copy_data(from, to) {
  const databases = readdirSync(from).filter((name) => name.includes(".sqlite3"));
  execFileSync("install", ["-D", "-m", "600", "-t", to, ...databases.map((name) => join(from, name))]);
  execFileSync("sync", databases, { cwd: to });
}

/** Returns the size of those files in a node's data folder whose names begin with `prefix`. */
export function data_bytes(folder, prefix = "") {
  const names = readdirSync(folder).filter((name) => name.startsWith(prefix));
  return sum(names.map((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0));
}
