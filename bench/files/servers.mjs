// The servers of the benchmark, and their clients.

import { execFile, spawn } from "node:child_process";
import { setMaxListeners } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

import { lasting_address, start, until, workspace } from "../../tests/e2e/support/programs.mjs";

export const ROOM = "ops";
export const space = workspace();

const running = new Set();
const ending = new AbortController();
setMaxListeners(0, ending.signal);

export const range = (count) => Array.from({ length: count }, (_, at) => at);
export const quantile = (values, part) => values.toSorted((one, other) => one - other)[Math.floor(values.length * part)];
export const median = (values) => quantile(values, 0.5);
export const run = (program, ...args) => promisify(execFile)(program, args, { signal: ending.signal });

/** Returns the time of `work` in milliseconds. */
export async function time(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

async function start_program(name, args) {
  const program = await start(name, [...args, "--listen", "127.0.0.1:0", "--secret-file", space.secret], space);
  running.add(program);
  program.gone.then(() => running.delete(program));
  return program;
}

export async function start_node(name, ...more) {
  const options = ["--name", name, "--data", `${space.folder}/${name}`, "--peer", "127.0.0.1:0"];
  const node = await start_program("chat-node", [...options, "--rate", "0", "--files-per-day", "0", ...more]);
  return { ...node, ...node.ready.nodes[0] };
}

export async function start_bridge(node) {
  const bridge = await start_program("chat-web", ["--node", node.listen]);
  return { ...bridge, url: `http://${bridge.ready.web}/` };
}

/** Serves the workspace as Debian's configuration would, with `sendfile`. Returns the address. */
export async function start_nginx() {
  const address = await lasting_address();
  const folder = space.folder;
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${folder}/${name};`);
  writeFileSync(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid ${folder}/nginx.pid; events {}
     http { access_log off; sendfile on; tcp_nopush on; ${paths.join(" ")} server { listen ${address}; root ${folder}; } }`,
  );
  const child = spawn("/usr/sbin/nginx", ["-c", `${folder}/nginx.conf`, "-e", "stderr"], { stdio: "inherit" });
  const gone = new Promise((resolve) => child.once("close", resolve));
  running.add({ kill: () => (child.kill(), gone) });
  await until("nginx serves", () => curl(`http://${address}/nginx.conf`));
  return `http://${address}/`;
}

export async function stop_all() {
  ending.abort();
  await Promise.all([...running].map((program) => program.kill()));
  space.close();
}

/** Returns curl's time for the transfer in milliseconds. */
export async function curl(url, { to = "/dev/null", options = [] } = {}) {
  const { stdout } = await run("curl", "-q", "-fsS", "--noproxy", "*", "-o", to, "-w", "%{time_total}", ...options, url);
  return Number(stdout) * 1000;
}

/** Returns 0 once the benchmark ends its programs. */
export function resident_mib({ pid }) {
  if (ending.signal.aborted) return 0;
  return readFileSync(`/proc/${pid}/status`, "utf8").match(/VmRSS:\s*(\d+)/)[1] / 1024;
}

/** Signs in at a node, and joins the room. `ask` throws if the node refuses; `hear` gets the frames that answer nothing. */
export async function sign_in(node, credentials, hear = () => {}) {
  const [host, port] = node.listen.split(":");
  const socket = connect({ host, port, noDelay: true });
  const waiting = new Map();
  let re = 0;
  createInterface({ input: socket })
    .on("error", () => {})
    .on("line", (line) => {
      const frame = JSON.parse(line);
      (waiting.get(frame.re) ?? hear)(frame);
      waiting.delete(frame.re);
    });
  const ask = (frame) =>
    new Promise((resolve, reject) => {
      waiting.set(++re, (answer) => (answer.type === "error" ? reject(new Error(answer.message)) : resolve(answer)));
      socket.write(`${JSON.stringify({ ...frame, re })}\n`);
    });
  const { uid, token } = await ask({ type: "user_join", ...credentials });
  await ask({ type: "join", room: ROOM });
  const send = (text, nonce) => ask({ type: "send", room: ROOM, text, nonce });
  return { uid, token, ask, send, close: () => socket.destroy() };
}
