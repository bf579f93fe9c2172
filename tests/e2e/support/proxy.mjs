// Simulates a corporate proxy in front of a web bridge. The test sets whether the proxy forwards or blocks requests and
// WebSockets.

import { createServer, request } from "node:http";
import { connect } from "node:net";

/**
 * Opens a proxy to `address` ("host:port"). The proxy adds the headers in `added` to each request. The test controls
 * the proxy through two fields of the result. `sockets` applies to WebSockets: `pass`, `refuse` (403), `cut` (no
 * response) or `mute` (completes the handshake but forwards nothing after it). `requests` applies to `/send` and
 * `/poll`: `pass` or `refuse` (502). `downloads` lists the path of each request, and the bytes that the bridge has sent
 * for it so far, compressed and with headers. A response also has its `encoding`, and the `chunks` of its body.
 */
export async function proxy(address, added = {}) {
  const [host, port] = address.split(":");
  const open = new Set();
  const self = { sockets: "pass", requests: "pass", tried: 0, downloads: [] };
  /** Counts what arrives on `socket` until `exchange` closes. The next request may use the same socket. */
  const count = (path, socket, exchange) => {
    const download = { path, bytes: 0 };
    const add = (chunk) => (download.bytes += chunk.length);
    self.downloads.push(download);
    socket.on("data", add);
    exchange.on("close", () => socket.off("data", add));
    return download;
  };
  const server = createServer((asked, answer) => {
    if (self.requests === "refuse" && /^\/(send|poll)/.test(asked.url)) {
      answer.writeHead(502).end();
      return;
    }
    const headers = { ...asked.headers, ...added, host: address };
    if (headers.origin) headers.origin = `http://${address}`;
    let download;
    const passed = request({ host, port, method: asked.method, path: asked.url, headers }, (came) => {
      answer.writeHead(came.statusCode, came.headers);
      Object.assign(download, { encoding: came.headers["content-encoding"], chunks: [] });
      came.on("data", (chunk) => download.chunks.push(chunk)).pipe(answer);
    });
    passed.on("socket", (socket) => (download = count(asked.url, socket, passed)));
    passed.on("error", () => answer.destroy());
    answer.on("close", () => passed.destroy());
    asked.pipe(passed);
  });
  server.on("upgrade", (asked, socket, head) => {
    self.tried++;
    socket.on("error", () => {});
    if (self.sockets === "cut") return socket.destroy();
    if (self.sockets === "refuse") return socket.end("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
    const other = connect(Number(port), host, () => {
      const headers = { ...asked.headers, ...added, host: address, origin: `http://${address}` };
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
      other.write(`GET ${asked.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
      if (self.sockets === "mute") return;
      other.write(head);
      socket.pipe(other);
    });
    count(asked.url, other, other);
    let answered = false;
    other.on("data", (bytes) => {
      if (self.sockets === "mute") {
        const end = answered ? 0 : bytes.indexOf("\r\n\r\n") + 4;
        bytes = bytes.subarray(0, end);
        answered = true;
      }
      if (bytes.length > 0) socket.write(bytes);
    });
    for (const [one, peer] of [[socket, other], [other, socket]]) {
      open.add(one);
      one.on("error", () => {});
      one.on("close", () => {
        open.delete(one);
        peer.destroy();
      });
    }
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return Object.assign(self, {
    address: `127.0.0.1:${server.address().port}`,
    /** Closes all open WebSockets. */
    cut: () => open.forEach((socket) => socket.destroy()),
    close: () => {
      server.close();
      server.closeAllConnections();
      open.forEach((socket) => socket.destroy());
    },
  });
}
