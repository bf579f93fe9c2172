/** Reads what follows `/invite` and `/external NAME`, and the end date of an external member. */

export interface ExternalTerms {
  add: string[];
  remove: string[];
  /** A day such as `2027-03-31`, or empty for no end date; absent if the words name none. */
  until?: string;
  off: boolean;
  /** The reason why the words cannot be read. */
  problem: string | null;
}

/** Words before any keyword are rooms to add. */
export function parseTerms(words: string[]): ExternalTerms {
  const terms: ExternalTerms = { add: [], remove: [], off: false, problem: null };
  let part: "add" | "remove" | "until" = "add";
  for (const word of words.map((word) => word.toLowerCase().replace(/^--/, ""))) {
    if (word === "add" || word === "remove" || word === "until") part = word;
    else if (word === "off") terms.off = true;
    else if (word === "external") continue;
    else if (part !== "until") terms[part].push(word.replace(/^#/, ""));
    else if (word === "never") terms.until = "";
    else if (endOfDay(word) !== null) terms.until = word;
    else terms.problem = `${word} is no day such as 2027-03-31: choose the last day here.`;
  }
  return terms;
}

/** Returns the last second of a local day, in microseconds. */
export function endOfDay(day: string): number | null {
  const ts = new Date(`${day}T23:59:59`).getTime() * 1000;
  return dayOf(ts) === day ? ts : null;
}

export function dayOf(ts: number): string {
  const date = new Date(ts / 1000);
  const parts = [date.getFullYear(), date.getMonth() + 1, date.getDate()];
  return parts.map((part) => String(part).padStart(2, "0")).join("-");
}
