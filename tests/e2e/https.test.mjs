// Tests the web app over https in a real browser, with a certificate that changes while the web bridge runs.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { connect } from "node:tls";

import { join_as, say } from "./support/browser.mjs";
import { account } from "./support/page-checks.mjs";
import { until, workspace } from "./support/programs.mjs";
import { stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let space;
let on;
let port;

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
  const tls = ["--tls-cert", `${space.folder}/cert.pem`, "--tls-key", `${space.folder}/key.pem`];
  on = await stage(null, { web_args: [...tls, "--public-url", "https://chat.test", "--open"] });
  port = Number(new URL(on.url).port);
});

test.afterAll(async () => {
  await on?.close();
  space?.close();
});

/** Returns the fingerprint of the certificate that a new connection receives. */
const shown = () =>
  new Promise((resolve, reject) => {
    const socket = connect({ port, host: "127.0.0.1", rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate().fingerprint256);
      socket.destroy();
    });
    socket.on("error", reject);
  });

test("users chat over https, a new certificate interrupts no connection, and a sign-in code gets a QR code", async ({ launch_browser }) => {
  const browser = await launch_browser("--host-resolver-rules=MAP chat.test 127.0.0.1");
  const secure = { ignoreHTTPSErrors: true };
  const alice = await join_as(browser, `https://chat.test:${port}/#safe`, "alice", secure);
  const online = alice.getByRole("status", { name: "Connection" }).and(alice.locator('[data-state="online"]'));
  await online.waitFor();
  // The web app must be a secure context, because browsers offer some features only in secure contexts.
  await expect.poll(() => alice.evaluate(() => isSecureContext && location.protocol === "https:")).toBe(true);
  let sockets = 0;
  alice.on("websocket", () => sockets++);
  const old = await shown();
  renew();
  process.kill(on.bridge().pid, "SIGHUP");
  await until("the new certificate is shown", async () => (await shown()) !== old);
  const bob = await join_as(browser, `https://127.0.0.1:${port}/#safe`, "bob", secure);
  await say(bob, "by the new one");
  await alice.locator("article", { hasText: "by the new one" }).waitFor();
  await say(alice, "by the old one");
  await bob.locator("article", { hasText: "by the old one" }).waitFor();
  await online.waitFor();
  assert.equal(sockets, 0, "she connected again");

  await account(alice, "Sign in another device");
  await alice.getByRole("img", { name: "QR code" }).locator("path[d^=M]").waitFor();
});

test("a plain http request gets an answer that points to https", async () => {
  const answer = await fetch(on.url);
  assert.equal(answer.status, 400);
  assert.equal(answer.headers.get("content-type"), "text/plain; charset=utf-8");
  assert.match(await answer.text(), /https:/);
});
