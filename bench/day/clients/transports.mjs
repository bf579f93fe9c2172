// @ts-check
// Connections that carry frames: lines over TCP to a node, and a WebSocket to a bridge.

import { connect } from "node:net";

/** @typedef {Record<string, any>} Frame */
/** @typedef {{ send: (frame: Frame) => void, close: () => void }} Connection */
/** @typedef {{ frame: (frame: Frame) => void, bytes?: (count: number) => void, closed: () => void }} Listener */
/** @typedef {(address: string, listener: Listener) => Connection} Transport */

const OPCODE = { text: 1, ping: 9, pong: 10 };

/**
 * Opens a socket. `consume` gets the bytes that have arrived, and returns how many of them it has used.
 *
 * @param {string} address
 * @param {Listener} listener
 * @param {(bytes: Buffer) => number} consume
 */
function open_socket(address, listener, consume) {
  const [host, port] = address.split(":");
  const socket = connect({ host, port: Number(port), noDelay: true });
  /** @type {Buffer} */
  let pending = Buffer.alloc(0);
  socket.on("data", (/** @type {Buffer} */ chunk) => {
    listener.bytes?.(chunk.length);
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    for (let used; !socket.destroyed && (used = consume(pending)) > 0;) pending = pending.subarray(used);
  });
  socket.on("error", () => {}).on("close", listener.closed);
  return { socket, close: () => void socket.off("close", listener.closed).destroy() };
}

/** @type {Transport} */
export function tcp(address, listener) {
  const { socket, close } = open_socket(address, listener, (bytes) => {
    const end = bytes.indexOf(10);
    if (end > 0) listener.frame(JSON.parse(bytes.toString("utf8", 0, end)));
    return end + 1;
  });
  return { send: (frame) => void socket.write(`${JSON.stringify(frame)}\n`), close };
}

/** @type {Transport} Has only the part of RFC 6455 that a bridge uses: no fragments, and no extensions. */
export function websocket(address, listener) {
  let is_upgraded = false;
  let parts = "";
  const { socket, close } = open_socket(address, listener, (bytes) => {
    if (!is_upgraded) {
      const end = bytes.indexOf("\r\n\r\n");
      if (end < 0) return 0;
      is_upgraded = bytes.toString("latin1", 0, 12) === "HTTP/1.1 101";
      if (!is_upgraded) socket.destroy();
      return end + 4;
    }
    const short = bytes[1] ?? 0;
    const start = { 126: 4, 127: 10 }[short] ?? 2;
    if (bytes.length < start) return 0;
    const end = start + (start === 2 ? short : start === 4 ? bytes.readUInt16BE(2) : bytes.readUInt32BE(6));
    if (bytes.length < end) return 0;
    const opcode = bytes[0] & 15;
    if (opcode === OPCODE.text) on_text(bytes.toString("utf8", start, end));
    else if (opcode === OPCODE.ping) write(OPCODE.pong, bytes.subarray(start, end));
    return end;
  });

  /** A large frame comes in parts. The last begins with "=", and the others with "+". */
  function on_text(text) {
    parts += text.startsWith("{") ? text : text.slice(1);
    if (text.startsWith("+")) return;
    listener.frame(JSON.parse(parts));
    parts = "";
  }

  /** A mask of zeros leaves the payload as it is. A request has at most 64 KiB. */
  function write(opcode, payload) {
    const { length } = payload;
    const size = length < 126 ? [128 | length] : [128 | 126, length >> 8, length & 255];
    socket.write(Buffer.concat([Buffer.from([128 | opcode, ...size, 0, 0, 0, 0]), payload]));
  }

  socket.write(
    `GET /ws?parts HTTP/1.1\r\nHost: ${address}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
      "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
  );
  return { send: (frame) => write(OPCODE.text, Buffer.from(JSON.stringify(frame))), close };
}
