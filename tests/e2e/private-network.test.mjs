// A team without https. The name chat.lan leads to loopback, whose addresses stand for the machines of a VPN and of a LAN.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";

import { COMMAND_TIMEOUT, lasting_address, program, start, until, workspace } from "./support/programs.mjs";
import { test } from "./support/test.mjs";
import { accept } from "./support/welcome.mjs";

const VPN = "127.0.0.0/24";
const LAPTOP = "127.0.0.2";
const PROXY = "127.0.0.3";
const OUTSIDER = "127.0.1.1";

async function owner_opens_link(launch_browser, on_end, args) {
  const space = workspace();
  const address = await lasting_address();
  const url = `http://${address.replace("127.0.0.1", "chat.lan")}/`;
  const up = await start("chat", ["up", "--team", "Acme", "--ports", "0", "--web", address, "--public-url", url, ...args], space);
  const browser = await launch_browser("--host-resolver-rules=MAP chat.lan 127.0.0.1");
  on_end(async () => {
    await up.kill();
    space.close();
  });
  const page = await (await browser.newContext()).newPage();
  await page.goto(/http\S+#code=\w+/.exec(up.output())[0]);
  const run = (file, ...words) => execFileSync(file, words, { ...COMMAND_TIMEOUT, env: space.env(), stdio: "pipe" }).toString().trim();
  return { up, page, address, run };
}

test("by default, plain http takes no password, and the web app names the ways out", async ({ launch_browser, on_end }) => {
  const { page } = await owner_opens_link(launch_browser, on_end, []);
  await page.getByText("tailscale serve, --tls-cert or --encrypted-network").waitFor();
});

test("in an encrypted network, the owner signs in, and only its clients can use a webhook", async ({ launch_browser, on_end }) => {
  const { up, page, address, run } = await owner_opens_link(launch_browser, on_end, ["--encrypted-network", VPN, "--trusted-proxy", PROXY]);
  await accept(page, "olga");
  const hook = run(program("chat"), "app", "create", "alerts", "--room", "lobby", "--webhook");
  const curl = (...words) => run("curl", "--silent", "--connect-to", `::${address}`, ...words);
  for (const [from, forwarded, expected] of [
    [LAPTOP, "", /^ok$/],
    [PROXY, LAPTOP, /^ok$/],
    [OUTSIDER, "", /--encrypted-network/],
    [PROXY, OUTSIDER, /--encrypted-network/],
    [PROXY, "", /--encrypted-network/],
    [PROXY, `${OUTSIDER}, ${LAPTOP}`, /--encrypted-network/],
    [OUTSIDER, LAPTOP, /--trusted-proxy 127\.0\.1\.1/],
    [LAPTOP, OUTSIDER, /--trusted-proxy 127\.0\.0\.2/],
  ]) {
    const answer = curl("--interface", from, "--header", `X-Forwarded-For:${forwarded}`, "--data", '{"text":"It works"}', hook);
    assert.match(answer, expected, `from ${from} for ${forwarded}: ${answer}`);
  }
  await page.getByText("It works").first().waitFor({ state: "attached" });
  await until("the log names the proxy", () => up.output().includes(`--trusted-proxy ${LAPTOP}`));
  await until("the chat has a warning", () => curl(new URL("/health", hook).href).includes('"kind":"untrusted_proxy"'), 30_000);
});
