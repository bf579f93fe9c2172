// @ts-check
// Reads from /proc what processes have used.

import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** @typedef {{ pid: number }} Process */

const CLOCK_TICK_S = 0.01;

/** A process is calm if it reads and writes less than this in a second, and uses less of a core. */
const CALM_BYTES = 100_000;
const CALM_CORES = 0.1;
const CALM_FOR_S = 3;

/** @type {(values: number[]) => number} */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/** @type {(values: number[], share: number) => number} */
export const quantile = (values, share) =>
  values.toSorted((one, other) => one - other)[Math.floor(values.length * share)];

/** Returns the seconds since some fixed moment. */
export const now_s = () => performance.now() / 1000;

const field = (pid, file, name) =>
  Number(readFileSync(`/proc/${pid}/${file}`, "utf8").match(`${name}:\\s*(\\d+)`)?.[1]);

/** Returns the name and the processor time in the file `stat` of a process or a thread. */
function read_stat(folder) {
  const [head, tail] = readFileSync(`${folder}/stat`, "utf8").split(") ");
  const fields = tail.split(" ");
  return { name: head.split("(")[1], cpu_s: (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_S };
}

/** @param {Process} process */
export const cpu_s = ({ pid }) => read_stat(`/proc/${pid}`).cpu_s;

/** @param {Process} process Counts what it has passed to `write`, which nodes use for files and not for sockets. */
export const written_bytes = ({ pid }) => field(pid, "io", "wchar");

/** @param {Process} process */
export const peak_memory_bytes = ({ pid }) => field(pid, "status", "VmHWM") * 1024;

/** @param {Process} process Leaves out the pages of files. */
export const own_memory_bytes = ({ pid }) => field(pid, "status", "RssAnon") * 1024;

/** @param {Process} process Counts for each of its threads. */
export const wakeups = (process) => new Map([...read_threads(process)].map(([id, it]) => [id, it.wakeups]));

/** Measures what a process uses from now on. */
export class Meter {
  /** @param {Process} process */
  constructor(process) {
    this.process = process;
    this.before = { cpu_s: cpu_s(process), bytes: written_bytes(process) };
    this.threads_before = read_threads(process);
    this.threads = new Map(this.threads_before);
  }

  cpu_s() {
    return cpu_s(this.process) - this.before.cpu_s;
  }

  written_bytes() {
    return written_bytes(this.process) - this.before.bytes;
  }

  /** Notes what each thread has used. An idle thread ends after some seconds, and takes its figures along. */
  sample_threads() {
    for (const [id, thread] of read_threads(this.process)) this.threads.set(id, thread);
  }

  /** Returns what the threads of each name have used until their last sample, the busiest first. */
  by_thread() {
    const totals = new Map();
    for (const [id, { name, cpu_s, bytes }] of this.threads) {
      const before = this.threads_before.get(id);
      const total = totals.get(name) ?? { name, cpu_s: 0, bytes: 0 };
      total.cpu_s += cpu_s - (before?.cpu_s ?? 0);
      total.bytes += bytes - (before?.bytes ?? 0);
      totals.set(name, total);
    }
    return [...totals.values()].sort((one, other) => other.cpu_s - one.cpu_s);
  }
}

/** @param {Process} process */
function read_threads({ pid }) {
  const threads = new Map();
  for (const id of readdirSync(`/proc/${pid}/task`)) {
    try {
      const task = `${pid}/task/${id}`;
      threads.set(id, {
        ...read_stat(`/proc/${task}`),
        bytes: field(task, "io", "wchar"),
        wakeups: field(task, "status", "\nvoluntary_ctxt_switches"),
      });
    } catch {
      // The thread has just ended.
    }
  }
  return threads;
}

/**
 * Waits until the processes have finished their work in the background. Returns false if they have not by the deadline.
 *
 * @param {Process[]} processes
 * @param {number} deadline_s A time of {@link now_s}.
 */
export async function calm(processes, deadline_s) {
  const read = () =>
    processes.map((one) => ({ cpu: cpu_s(one), bytes: written_bytes(one) + field(one.pid, "io", "rchar") }));
  for (let calm_s = 0; calm_s < CALM_FOR_S;) {
    if (calm_s === 0 && now_s() > deadline_s) return false;
    const before = read();
    await sleep(1000);
    const is_calm = ({ cpu, bytes }, at) =>
      cpu - before[at].cpu < CALM_CORES && bytes - before[at].bytes < CALM_BYTES;
    calm_s = read().every(is_calm) ? calm_s + 1 : 0;
  }
  return true;
}
