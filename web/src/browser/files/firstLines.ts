/** Reads the beginning of a text file. */
import type { State } from "../../machine/model/state";
import { sanitizeText } from "../../text/sanitize";
import { fetchFile } from "./fetchFile";

const BYTES_MAX = 4096;

/** Returns null if the file is no text. Throws if it cannot be fetched. */
export async function fetchFirstLines(
  state: State,
  path: string,
  signal: AbortSignal,
): Promise<string[] | null> {
  const response = await fetchFile(state, path, signal, { Range: `bytes=0-${BYTES_MAX - 1}` });
  const reader = response.body?.getReader();
  const type = response.headers.get("Content-Type") ?? "";
  const isText = type.startsWith("text/plain");
  const decoder = new TextDecoder(/charset=(utf-16[lb]e|windows-1252)/.exec(type)?.[1]);
  let text = "";
  // A proxy may ignore `Range`.
  for (let bytes = 0; reader && isText && bytes < BYTES_MAX;) {
    const { value } = await reader.read();
    if (!value) break;
    text += decoder.decode(value.subarray(0, BYTES_MAX - bytes), { stream: true });
    bytes += value.length;
  }
  void reader?.cancel();
  // The logs of builds have the terminal's colours.
  const colours = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, "g");
  return isText ? sanitizeText(text.replace(colours, "")).split("\n") : null;
}
