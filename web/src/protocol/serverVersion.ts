/** Refuses servers that are too old. `check_server` in `src/protocol/cluster/version.rs` has the same rule and words. */

const OLDEST_SUPPORTED = "0.7.0";

/** Returns what to tell the user if the field `server` of a greeting, such as `chat/0.7.0`, is too old; else null. */
export function tooOldText(server: string): string | null {
  const version = /^[^/]*\/(\d+\.\d+\.\d+)/.exec(server)?.[1];
  if (version && version.localeCompare(OLDEST_SUPPORTED, "en", { numeric: true }) >= 0) return null;
  const runs = version ? `version ${version}` : "an older version";
  return `The server runs ${runs}, which is too old for this client; ask its operator to upgrade it to version ${OLDEST_SUPPORTED} or later.`;
}
