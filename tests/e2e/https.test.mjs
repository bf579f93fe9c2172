// Tests the page over https in a real browser, with a certificate that changes while the web bridge runs.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { connect } from "node:tls";

import { join_as, say } from "./support/browser.mjs";
import { start, until, workspace } from "./support/programs.mjs";
import { expect, test } from "./support/test.mjs";

let space, node, web, url;

/** Writes a new certificate and key to the files that the web bridge was started with. */
function renew() {
  const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"];
  const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-noenc", "-days", "2"];
  const files = ["-keyout", `${space.folder}/key.pem`, "-out", `${space.folder}/cert.pem`];
  execFileSync("openssl", ["req", ...kind, ...subject, ...files], { stdio: "pipe" });
}

test.beforeAll(async () => {
  space = workspace();
  renew();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  const tls = ["--tls-cert", `${space.folder}/cert.pem`, "--tls-key", `${space.folder}/key.pem`];
  const address = ["--public-url", "https://chat.test"];
  const to = ["--listen", "127.0.0.1:0", "--node", node.ready.nodes[0].listen, "--secret-file", space.secret];
  web = await start("chat-web", [...to, ...tls, ...address], space);
  url = `https://${web.ready.web}/`;
});

test.afterAll(async () => {
  await web?.kill();
  await node?.kill();
  space?.close();
});

/** Returns the fingerprint of the certificate that a new connection receives. */
const shown = () =>
  new Promise((resolve, reject) => {
    const socket = connect({ port: Number(web.ready.web.split(":")[1]), host: "127.0.0.1", rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate().fingerprint256);
      socket.destroy();
    });
    socket.on("error", reject);
  });

test("users chat over https, and a new certificate interrupts no connection", async ({ browser }) => {
  const secure = { ignoreHTTPSErrors: true };
  const alice = await join_as(browser, `${url}#safe`, "alice", secure);
  const online = alice.getByRole("status", { name: "Connection" }).and(alice.locator('[data-state="online"]'));
  await online.waitFor();
  // The page must be a secure context, because browsers offer some features only in secure contexts.
  await expect.poll(() => alice.evaluate(() => isSecureContext && location.protocol === "https:")).toBe(true);
  let sockets = 0;
  alice.on("websocket", () => sockets++);
  const old = await shown();
  renew();
  process.kill(web.pid, "SIGHUP");
  await until("the new certificate is shown", async () => (await shown()) !== old);
  const bob = await join_as(browser, `${url}#safe`, "bob", secure);
  await say(bob, "by the new one");
  await alice.locator("article", { hasText: "by the new one" }).waitFor();
  await say(alice, "by the old one");
  await bob.locator("article", { hasText: "by the old one" }).waitFor();
  await online.waitFor();
  assert.equal(sockets, 0, "she connected again");
});

test("another device opens the page by a QR code", async ({ launch_browser }) => {
  const phone_book = "--host-resolver-rules=MAP chat.test 127.0.0.1";
  const team = await launch_browser(phone_book);
  const page = `https://chat.test:${web.ready.web.split(":")[1]}/`;
  const carol = await join_as(team, page, "carol", { ignoreHTTPSErrors: true });
  await carol.getByRole("button", { name: "carol: your account" }).click();
  await carol.getByRole("menuitem", { name: "Sign in another device" }).click();
  await carol.getByRole("img", { name: "QR code" }).locator("path[d^=M]").waitFor();
});

test("a plain http request gets an answer that points to https", async () => {
  const answer = await fetch(url.replace("https", "http"));
  assert.equal(answer.status, 400);
  assert.equal(answer.headers.get("content-type"), "text/plain; charset=utf-8");
  assert.match(await answer.text(), /https:/);
});
