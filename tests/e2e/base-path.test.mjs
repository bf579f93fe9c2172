// Tests the web app behind nginx, which serves it at the path `/chat/` of a site. The configuration of nginx comes from
// docs/reference/NETWORK.md.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

import { say_and_wait, worker_is_active } from "./support/browser.mjs";
import { lasting_address, root, until } from "./support/programs.mjs";
import { stage } from "./support/stack.mjs";
import { test } from "./support/test.mjs";

let chat;
let nginx;
let url;

/** Returns the first nginx configuration under this heading of docs/reference/NETWORK.md. */
function configuration(heading) {
  const section = readFileSync(`${root}/docs/reference/NETWORK.md`, "utf8").split(`\n## ${heading}\n`)[1];
  return section.split("```nginx\n")[1].split("```")[0];
}

test.beforeAll(async ({ browser }) => {
  chat = await stage(browser, { web_args: ["--trusted-proxy", "127.0.0.1"] });
  const address = await lasting_address();
  const server = configuration("Below a path").replace("127.0.0.1:8080", new URL(chat.url).host).replace("listen 80;", `listen ${address};`);
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${chat.folder}/${name};`);
  const user = process.getuid() === 0 ? "user root;" : "";
  writeFileSync(
    `${chat.folder}/nginx.conf`,
    `${user} daemon off; pid ${chat.folder}/pid; error_log stderr; events {} http { access_log off; ${folders.join(" ")}\n${server} }`,
  );
  nginx = spawn("nginx", ["-e", "stderr", "-c", `${chat.folder}/nginx.conf`], { stdio: "inherit" });
  url = `http://${address}/chat/`;
  await until("nginx answers", async () => (await fetch(url)).ok);
});

test.afterAll(async () => {
  if (nginx) {
    const gone = new Promise((resolve) => nginx.once("exit", resolve));
    nginx.kill();
    await gone;
  }
  await chat?.close();
});

test("the web app works below a path and requests nothing outside of it", async ({ browser, on_end }) => {
  const asked = [];
  const context = await browser.newContext();
  context.on("request", (request) => asked.push(request.url()));
  const alice = await chat.writer("alice", "ops");
  on_end(alice.close);
  const sockets = [];
  const bob = await context.newPage();
  bob.on("websocket", (socket) => sockets.push(socket.url().split("?")[0]));
  // The URL without its trailing slash leads to the same page.
  await bob.goto(`${url.slice(0, -1)}#ops`);
  await bob.getByRole("textbox", { name: "Your name" }).fill("bob");
  await bob.getByRole("button", { name: "Join" }).click();
  await say_and_wait(bob, "from below");
  await alice.send("from above");
  await bob.locator("article", { hasText: "from above" }).waitFor();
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
