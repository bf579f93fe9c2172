/**
 * Loads the parts of the page that the user needs soon after the first messages: Markdown, message actions, the people
 * panel and commands. The page begins to load these parts when it first shows the chat, while the connection is still
 * opening. So the parts have usually loaded before the first message arrives. Until they have loaded, messages appear
 * as plain text.
 */
import { createSignal } from "solid-js";
import { sanitizeLine, sanitizeText } from "../text/sanitize";

type Parts = typeof import("./deferredParts");

const RETRY_MS = 3000;

const [parts, setParts] = createSignal<Parts | null>(null);
let loading: Promise<unknown> | null = null;
let retryTimer: ReturnType<typeof setTimeout> | undefined;

/** Returns the lazily loaded module `deferredParts.tsx`, or null until it has loaded. */
export const deferredParts = parts;

/** Starts loading the parts, unless that is under way or done. Resolves when the attempt has succeeded or failed. */
export function loadDeferredParts(): Promise<unknown> {
  clearTimeout(retryTimer);
  loading ??= import("./deferredParts").then(
    (loaded) => setParts(() => loaded),
    () => {
      loading = null;
      retryTimer = setTimeout(loadDeferredParts, RETRY_MS);
    },
  );
  return loading;
}

/** Returns a message's text on one line. */
export function excerpt(text: string, form: "toOneLine" | "toPreview" = "toOneLine"): string {
  return deferredParts()?.[form](sanitizeText(text)) ?? sanitizeLine(text);
}
