/** Reads a text file, or its beginning. */
import { COPY_LIMITS } from "../../machine/model/copiedRoom";
import type { State } from "../../machine/model/state";
import { sanitizeText } from "../../text/sanitize";
import { fetchFile } from "./fetchFile";

const BYTES_MAX = 4096;
const WHOLE_TIMEOUT_MS = 60_000;

/** Returns null if the file is no text. Throws if it cannot be fetched. */
export async function fetchFirstLines(
  state: State,
  path: string,
  signal: AbortSignal,
): Promise<string[] | null> {
  const response = await fetchFile(state, path, signal, { Range: `bytes=0-${BYTES_MAX - 1}` });
  return (await readText(response, BYTES_MAX))?.split("\n") ?? null;
}

/** Does the same for a whole file of the offline copy, which must not outlast the copy in the browser's cache. */
export async function fetchWholeText(state: State, path: string): Promise<string | null> {
  const response = await fetchFile(
    state,
    path,
    AbortSignal.timeout(WHOLE_TIMEOUT_MS),
    { Authorization: `Bearer ${state.token}` },
    "no-store",
  );
  // The node serves no file as HTML.
  if (response.headers.get("Content-Type")?.startsWith("text/html")) throw new Error("a proxy has answered");
  return readText(response, COPY_LIMITS.fileBytes);
}

async function readText(response: Response, bytesMax: number): Promise<string | null> {
  const reader = response.body?.getReader();
  const type = response.headers.get("Content-Type") ?? "";
  const isText = type.startsWith("text/plain");
  const decoder = new TextDecoder(/charset=(utf-16[lb]e|windows-1252)/.exec(type)?.[1]);
  let text = "";
  // A proxy may ignore `Range`.
  for (let bytes = 0; reader && isText && bytes < bytesMax;) {
    const { value } = await reader.read();
    if (!value) break;
    text += decoder.decode(value.subarray(0, bytesMax - bytes), { stream: true });
    bytes += value.length;
  }
  void reader?.cancel();
  // The logs of builds have the terminal's colours.
  const colours = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, "g");
  return isText ? sanitizeText(text.replace(colours, "")) : null;
}
