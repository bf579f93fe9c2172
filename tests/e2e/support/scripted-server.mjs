// A test server that replaces the web bridge and its node. It serves the built web app and one room. It generates the
// messages of the room only when the web app requests them, so even a very long room needs no preparation.

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";

import { root } from "./programs.mjs";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'none'";

/** The time between two generated messages, in microseconds. */
const PACE_US = 20_000_000;
const ORIGIN = "n1-aaaa2222";

/**
 * Returns functions that generate messages. Message `n` has the text `text(n)`, and the fields in `over(n)` extend or
 * override its default fields. `log_of` also runs inside the page, so it must not use variables from an outer scope.
 */
function log_of({ begin_us, pace_us, origin, text, over }) {
  const message = (n) => ({
    room: "lobby",
    id: `m${n}`,
    nonce: `n${n}`,
    from: `writer-${Math.floor(n / 3) % 7}`,
    uid: `writer${Math.floor(n / 3) % 7}`,
    ts: begin_us + n * pace_us,
    origin,
    seq: n + 1,
    text: text(n),
    ...over(n),
  });
  const range = (from, to) => Array.from({ length: Math.max(0, to - from) }, (_, i) => message(from + i));
  /** Returns the response to a history request when the room has `count` messages. */
  const page = ({ re, room, before, after, limit = 50 }, count) => {
    const index = (at) => Math.ceil((at - begin_us) / pace_us);
    const end = before === undefined ? count : Math.min(count, index(before));
    const from = after === undefined ? Math.max(0, end - limit) : index(after + 1);
    const to = after === undefined ? end : Math.min(count, from + limit);
    const more = after === undefined ? from > 0 : to < count;
    return { type: "history", re, room, messages: range(from, to), more };
  };
  return { message, range, page };
}

/**
 * Starts a server with one room, the lobby. `users` are the people in the room besides the web app's user. `respond` may
 * return a response that replaces the default one for a frame. The result's `feed` is a script that generates the
 * history inside the page. Without that script, tests of the message list would measure the network transfer instead of
 * the list, because a browser that is busy drawing receives only a hundred kilobytes a second.
 */
export async function scripted({
  messages = 0,
  text = (n) => `message ${n}`,
  over = () => ({}),
  users = [],
  respond = () => undefined,
} = {}) {
  const begin_us = Date.now() * 1000 - messages * PACE_US;
  const plain = { begin_us, pace_us: PACE_US, origin: ORIGIN };
  const { message, range, page } = log_of({ ...plain, text, over });
  const ts = (n) => begin_us + n * PACE_US;
  const said = [];
  const room = { count: messages };
  const sockets = new Set();
  const since = () => ({ [ORIGIN]: room.count });

  /** Returns the response to a frame from the web app. */
  const answer = (frame) => {
    const re = frame.re;
    switch (frame.type) {
      case "user_join":
        return {
          type: "session",
          re,
          user: "mia",
          uid: "mia234567",
          guest: true,
          role: "user",
          token: "t",
          node: "n1",
        };
      case "join": {
        const people = [{ name: "mia", uid: "mia234567" }, ...users];
        const first = Math.max(0, room.count - (frame.limit ?? 50));
        const held = frame.since ? [] : range(first, room.count);
        const head = {
          type: "room",
          re,
          room: frame.room,
          topic: "",
          private: false,
          total: people.length,
          users: people,
        };
        return { ...head, messages: held, more: !frame.since && first > 0, since: since(), read: {} };
      }
      case "history": {
        if (frame.id !== undefined) {
          const n = Number(frame.id.slice(1));
          return { type: "history", re, room: "lobby", messages: range(Math.max(0, n - 50), n + 1), more: n > 50 };
        }
        if (frame.since) {
          const missed = range(frame.since[ORIGIN], Math.min(room.count, frame.since[ORIGIN] + frame.limit));
          return { type: "history", re, room: "lobby", messages: missed, more: true, since: since() };
        }
        return page(frame, room.count);
      }
      case "send": {
        const n = room.count++;
        const sent = {
          type: "sent",
          re,
          nonce: frame.nonce,
          room: frame.room,
          id: `own.${frame.nonce}`,
          ts: ts(n),
        };
        return { ...sent, origin: ORIGIN, seq: n + 1, copies: 1 };
      }
      case "unread":
        return { type: "unread", re, rooms: [], since: since() };
      case "browse_rooms":
        return { type: "rooms_page", re, rooms: [] };
      case "threads":
        return { type: "threads", re, room: frame.room, threads: [], roots: {} };
      case "stats":
        return { type: "stats", re, node: "n1", server: "scripted/1.0.0", uptime_s: 1, nodes: [] };
      case "ping":
        return { type: "pong", re, time: Date.now() * 1000 };
      case "typing":
        return null;
      default:
        return { type: "ok", re, ts: ts(room.count), origin: ORIGIN, seq: room.count };
    }
  };

  const http = createServer((request, response) => {
    const path = new URL(request.url, "http://page").pathname;
    if (path === "/signon") return response.writeHead(204).end();
    if (path === "/send") return answer_only_team(request, response, { type: "team", rooms: [] });
    try {
      const body = readFileSync(join(root, "web/dist", path === "/" ? "index.html" : path));
      const type = TYPES[extname(path === "/" ? ".html" : path)] ?? "text/html";
      response.writeHead(200, { "content-type": type, "content-security-policy": POLICY }).end(body);
    } catch {
      response.writeHead(404).end();
    }
  });
  http.on("upgrade", (request, socket) => {
    const key = `${request.headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = createHash("sha1").update(key).digest("base64");
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
    );
    const say = (frame) => socket.writable && socket.write(outgoing(JSON.stringify(frame)));
    const one = { say, end: () => socket.destroy() };
    sockets.add(one);
    socket
      .setNoDelay(true)
      .on("close", () => sockets.delete(one))
      .on("error", () => {});
    let held = Buffer.alloc(0);
    socket.on("data", (bytes) => {
      held = Buffer.concat([held, bytes]);
      for (let next = incoming(held); next; next = incoming(held)) {
        held = held.subarray(next.end);
        if (next.opcode !== 1) continue;
        const frame = JSON.parse(next.text);
        said.push(frame);
        const custom = respond(frame);
        const back = custom ? { re: frame.re, ...custom } : answer(frame);
        if (back) say(back);
      }
    });
    const limits = { line: 65536, text: 4000, name: 32, room: 48, history: 200 };
    say({ type: "connect", protocol: 1, server: "scripted/1.0.0", node: "n1", time: Date.now() * 1000, limits });
  });
  await new Promise((resolve) => http.listen(0, "127.0.0.1", resolve));

  const say = (frame) => sockets.forEach((one) => one.say(frame));
  return {
    url: `http://127.0.0.1:${http.address().port}/`,
    said,
    room,
    say,
    message,
    feed: `
      const log = (${log_of})({ ...${JSON.stringify(plain)}, text: ${text}, over: ${over} });
      const send = WebSocket.prototype.send;
      window.fed = 0;
      WebSocket.prototype.send = function (data) {
        const frame = JSON.parse(data);
        if (frame.type !== "history") return send.call(this, data);
        window.fed++;
        const answer = JSON.stringify(log.page(frame, ${messages}));
        setTimeout(() => this.dispatchEvent(new MessageEvent("message", { data: answer })), 5);
      };`,
    /** Sends the next message to all pages. */
    post: (extra = {}) => say({ type: "new_message", ...message(room.count++), ...extra }),
    /** Ends all connections, as a restart does. */
    cut: () => sockets.forEach((one) => one.end()),
    close: () => {
      sockets.forEach((one) => one.end());
      http.close();
    },
  };
}

/**
 * Answers the sign-in page, which asks for the team's name. It refuses polling, so that a page whose first WebSocket was
 * too slow tries another.
 */
export function answer_only_team(request, response, team) {
  let body = "";
  request.on("data", (chunk) => (body += chunk));
  request.on("end", () => {
    if (body.includes('"type":"team"')) response.end(JSON.stringify({ frames: [team] }));
    else response.writeHead(502).end();
  });
}

/** Encodes a text as a server's WebSocket frame. */
function outgoing(text) {
  const body = Buffer.from(text);
  const head = Buffer.alloc(body.length < 126 ? 2 : body.length < 65536 ? 4 : 10);
  head[0] = 0x81;
  if (body.length < 126) head[1] = body.length;
  else if (body.length < 65536) [head[1]] = [126, head.writeUInt16BE(body.length, 2)];
  else [head[1]] = [127, head.writeBigUInt64BE(BigInt(body.length), 2)];
  return Buffer.concat([head, body]);
}

/** Returns the first client frame in `bytes`, or null if it is incomplete. */
function incoming(bytes) {
  if (bytes.length < 6) return null;
  let length = bytes[1] & 0x7f;
  let at = 2;
  if (length === 126) [length, at] = [bytes.readUInt16BE(2), 4];
  else if (length === 127)
    [length, at] = bytes.length < 10 ? [Infinity, 10] : [Number(bytes.readBigUInt64BE(2)), 10];
  const end = at + 4 + length;
  if (bytes.length < end) return null;
  const mask = bytes.subarray(at, at + 4);
  const body = Buffer.from(bytes.subarray(at + 4, end).map((byte, i) => byte ^ mask[i % 4]));
  return { opcode: bytes[0] & 0x0f, text: body.toString(), end };
}
