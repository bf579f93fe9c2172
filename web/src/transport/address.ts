/**
 * The server's base URL, which is the directory part of the web app's URL. It is not always the root of the host,
 * because a proxy may serve the chat under a path such as `/chat/`.
 */
const baseUrl = new URL(".", globalThis.location?.href ?? "http://localhost/");

export const serverUrl = (path: string): string => new URL(path, baseUrl).href;

/**
 * The prefix for all of the web app's keys in the browser's storage. Chats under different paths of the same host share
 * that storage, so each chat needs its own prefix.
 */
export const NAMESPACE = baseUrl.pathname === "/" ? "chat." : `chat${baseUrl.pathname}.`;
