/**
 * Reads files from any bridge. Another name gets no cookie, because the browser would also send that to a later owner of
 * the name. So the web app fetches such a file with its token, and gives elements the copy.
 */
import type { State } from "../../machine/model/state";
import { serverUrl } from "../../transport/address";
import { bridgeUrl, currentBridge, HOME, watchSilence } from "../../transport/bridges";
import type { Chat } from "../runtime";

/** The browser has this long to begin saving a copy. */
const SAVE_MS = 60_000;

const IMAGE_HEAD_BYTES = 4096;

/** Rejects unless the bridge sends the file. */
export async function fetchFile(
  { token }: State,
  path: string,
  signal: AbortSignal | null,
  headers: Record<string, string> = {},
  cache: RequestCache = "default",
): Promise<Response> {
  const bridge = currentBridge();
  if (bridge !== HOME) headers = { ...headers, Authorization: `Bearer ${token}` };
  const answered = watchSilence(bridge);
  const request = bridgeUrl(path, bridge).then((url) => fetch(url, { headers, signal, cache }));
  const response = await request.finally(answered);
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response;
}

/** Returns the address of a copy in the browser, which the caller must revoke. */
export async function copyFile(state: State, path: string, signal: AbortSignal | null): Promise<string> {
  const response = await fetchFile(state, path, signal);
  // A copy has the web app's origin, but the node gives no file a type that a browser would run.
  return URL.createObjectURL(await response.blob());
}

/** Returns whether an image is an animation. WebP, PNG and GIF say so near their start. */
export async function isAnimation(state: State, path: string, signal: AbortSignal): Promise<boolean> {
  const response = await fetchFile(state, path, signal, { Range: `bytes=0-${IMAGE_HEAD_BYTES - 1}` });
  const head = (await response.blob()).slice(0, IMAGE_HEAD_BYTES);
  const start = String.fromCharCode(...new Uint8Array(await head.arrayBuffer()));
  return start.startsWith("WEBPVP8X", 8) ? (start.charCodeAt(20) & 2) !== 0 : /acTL|NETSCAPE2/.test(start);
}

/**
 * Links to files name the web app's own address. While that is silent, a click saves the file from the current bridge.
 */
export function saveFilesFromOtherBridges({ state, run }: Chat): void {
  addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    if (currentBridge() === HOME || event.defaultPrevented || !link?.href.startsWith(serverUrl("files/")))
      return;
    event.preventDefault();
    const { href, pathname } = link;
    const save = (url: string) => {
      const download = decodeURIComponent(pathname.split("/").at(-1) ?? "");
      Object.assign(document.createElement("a"), { href: url, download }).click();
      setTimeout(() => URL.revokeObjectURL(url), SAVE_MS);
    };
    run((context) => context.showToast("Downloading…"));
    copyFile(state, href, null)
      .then(save)
      .catch(() => run((context) => context.showToast("The file could not be loaded. Try again.", "warn")));
  });
}
