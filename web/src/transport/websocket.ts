/** A connection over a WebSocket. Each WebSocket message carries one frame of the chat protocol, or a part of one. */
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { parseFrame } from "../protocol/parseFrame";
import { bridgeUrl, urlAt, type Bridge } from "./bridges";
import { WATCH_FITNESS, type ConnectionEvents, type ServerConnection } from "./connection";

/**
 * Makes the bridge send a pong every few seconds, because a ping would wait behind the web app's other requests. No
 * other request has the id 0, so the web app ignores the answer.
 */
const KEEP_ALIVE: ClientFrame = { type: "keep_alive", re: 0 };

/** The first character of a part of a large frame. `src/web/ws/parts.rs` is the other side. */
const MORE_FOLLOWS = "+";
const LAST_PART = "=";

/** Returns null if the constructor throws, because the browser or an extension forbids WebSockets. */
function createSocket(url: string): WebSocket | null {
  try {
    return new WebSocket(url.replace(/^http/, "ws"));
  } catch {
    return null;
  }
}

/** `bridge` must have proved itself just now. */
export function openWebSocket(bridge: Bridge, events: ConnectionEvents): ServerConnection {
  const socket = createSocket(urlAt(bridge, "ws?parts"));
  let parts = "";
  let hasAnswered = false;
  let isClosed = false;
  const end = (reportsClose: boolean) => {
    if (isClosed) return;
    isClosed = true;
    socket?.close();
    if (reportsClose) events.closed();
  };
  if (socket === null) {
    // Calls `closed` only after this function has returned the connection to its caller.
    queueMicrotask(() => end(true));
    return { send: () => undefined, close: () => end(false) };
  }
  socket.onopen = () => {
    if (isClosed) return;
    for (const frame of [KEEP_ALIVE, WATCH_FITNESS]) socket.send(JSON.stringify(frame));
  };
  socket.onmessage = (message) => {
    if (isClosed || typeof message.data !== "string") return;
    // Some proxies accept the handshake and transfer nothing. The server greets unasked, so waiting costs no round trip.
    if (!hasAnswered) {
      hasAnswered = true;
      events.opened();
    }
    const text = message.data;
    if (text.startsWith(MORE_FOLLOWS)) {
      parts += text.slice(1);
      return events.progressed();
    }
    const frame = parse(text.startsWith(LAST_PART) ? parts + text.slice(1) : text);
    parts = "";
    if (frame) events.frame(frame);
    else events.received();
  };
  socket.onclose = () => end(true);
  socket.onerror = () => end(true);
  return {
    send(frame: ClientFrame) {
      if (!isClosed && socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify(frame));
    },
    close: () => end(false),
  };
}

function parse(text: string) {
  try {
    return parseFrame(JSON.parse(text));
  } catch {
    return null;
  }
}

/** Tests whether a WebSocket can be opened. If so, passes the server's first frame to `onSuccess`. */
export async function probeWebSocket(
  bridge: Bridge,
  onSuccess: (greeting: ServerFrame | null) => void,
  waitMs: number,
): Promise<void> {
  const socket = await bridgeUrl("ws", bridge).then(createSocket, () => null);
  if (socket === null) return;
  const timer = setTimeout(() => socket.close(), waitMs);
  // Only a frame proves that the server answers: some proxies accept the handshake and transfer nothing.
  socket.onmessage = (message) => {
    clearTimeout(timer);
    socket.close();
    onSuccess(parse(message.data));
  };
}
