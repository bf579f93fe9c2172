// Tests the page behind nginx, which serves it at the path `/chat/` of a site. The configuration of nginx comes from
// docs/HTTPS.md.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

import { join_as, say, worker_is_active } from "./support/browser.mjs";
import { lasting_address, root, start, until, workspace } from "./support/programs.mjs";
import { test } from "./support/test.mjs";

let space, node, web, nginx, url;

/** Returns the first nginx configuration under this heading of docs/HTTPS.md. */
function configuration(heading) {
  const section = readFileSync(`${root}/docs/HTTPS.md`, "utf8").split(`\n## ${heading}\n`)[1];
  return section.split("```nginx\n")[1].split("```")[0];
}

test.beforeAll(async () => {
  space = workspace();
  const args = ["--name", "n1", "--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
  node = await start("chat-node", [...args, "--data", `${space.folder}/n1`, "--secret-file", space.secret], space);
  const to = ["--listen", "127.0.0.1:0", "--node", node.ready.nodes[0].listen, "--secret-file", space.secret];
  web = await start("chat-web", [...to, "--trusted-proxy", "127.0.0.1"], space);
  const address = await lasting_address();
  const server = configuration("Below a path").replace("127.0.0.1:8080", web.ready.web).replace("listen 80;", `listen ${address};`);
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${space.folder}/${name};`);
  const user = process.getuid() === 0 ? "user root;" : "";
  writeFileSync(
    `${space.folder}/nginx.conf`,
    `${user} daemon off; pid ${space.folder}/pid; error_log stderr; events {} http { access_log off; ${folders.join(" ")}\n${server} }`,
  );
  nginx = spawn("nginx", ["-e", "stderr", "-c", `${space.folder}/nginx.conf`], { stdio: "inherit" });
  url = `http://${address}/chat/`;
  await until("nginx answers", async () => (await fetch(url)).ok);
});

test.afterAll(async () => {
  if (nginx) {
    const gone = new Promise((resolve) => nginx.once("exit", resolve));
    nginx.kill();
    await gone;
  }
  await web?.kill();
  await node?.kill();
  space?.close();
});

test("the page works below a path and requests nothing outside of it", async ({ browser }) => {
  const asked = [];
  const context = await browser.newContext();
  context.on("request", (request) => asked.push(request.url()));
  const alice = await join_as(browser, `${url}#ops`, "alice");
  const sockets = [];
  const bob = await context.newPage();
  bob.on("websocket", (socket) => sockets.push(socket.url().split("?")[0]));
  // The URL without its trailing slash leads to the same page.
  await bob.goto(`${url.slice(0, -1)}#ops`);
  await bob.getByRole("textbox", { name: "Your name" }).fill("bob");
  await bob.getByRole("button", { name: "Join" }).click();
  await say(bob, "from below");
  await alice.locator("article", { hasText: "from below" }).waitFor();
  // The sign-in page also opens a WebSocket, to learn whether the chat is closed. All WebSockets must go to the same
  // URL under `/chat/`.
  assert.deepEqual([...new Set(sockets)], [`${url.replace("http", "ws")}ws`]);
  const outside = asked.filter((address) => !`${address}/`.startsWith(url));
  assert.deepEqual(outside, []);

  const manifest = await bob.evaluate(async () => {
    const { href } = document.querySelector("link[rel=manifest]");
    const { start_url, scope, icons } = await (await fetch(href)).json();
    const from = (address) => new URL(address, href).href;
    return { start: from(start_url), scope: from(scope), icon: (await fetch(from(icons[0].src))).status };
  });
  assert.deepEqual(manifest, { start: url, scope: url, icon: 200 });

  assert.equal(await worker_is_active(bob), url);
  await context.setOffline(true);
  await bob.reload();
  await bob.getByText("No connection.").waitFor();
});
