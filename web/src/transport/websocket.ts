/** A connection over a WebSocket. Each WebSocket message carries one frame of the chat protocol. */
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { parseFrame } from "../protocol/parseFrame";
import { bridgeUrl, urlAt, type Bridge } from "./bridges";
import type { ConnectionEvents, ServerConnection } from "./connection";

/**
 * Makes the bridge send a pong every few seconds, because a ping would wait behind the page's other requests. No other
 * request has the id 0, so the page ignores the answer.
 */
const KEEP_ALIVE: ClientFrame = { type: "keep_alive", re: 0 };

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
  const socket = createSocket(urlAt(bridge, "ws"));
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
    socket.send(JSON.stringify(KEEP_ALIVE));
    events.opened();
  };
  socket.onmessage = (message) => {
    if (isClosed || typeof message.data !== "string") return;
    const frame = parse(message.data);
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
