/** Measures processor time for performance tests, because wall-clock time depends on the machine's load. */

/** Returns the processor time that this process has used so far, in milliseconds. */
export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
