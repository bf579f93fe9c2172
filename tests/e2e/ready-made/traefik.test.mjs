// Runs Traefik with the configuration of docs/HTTPS.md. `./test traefik` starts it in namespaces with only loopback.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";

import { bot_chat } from "../support/bot-chat.mjs";
import { join_as, say_and_wait } from "../support/browser.mjs";
import { program, root, until } from "../support/programs.mjs";
import { test } from "../support/test.mjs";

const PAGE = "https://chat.example.org/";

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "run this by ./test traefik");

test("the chat behind Traefik", async ({ browser, on_end }) => {
  const { space, nodes, token, server, run } = await bot_chat(on_end);
  const path = (name) => `${space.folder}/${name}`;
  const output = async (...command) => {
    const it = run(command, { SSL_CERT_FILE: path("fullchain.pem") });
    await it.gone;
    return it.output;
  };
  const extensions = "-addext subjectAltName=DNS:chat.example.org -addext basicConstraints=CA:FALSE";
  await output("sh", "-c", `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=chat ${extensions} -keyout privkey.pem -out fullchain.pem`);
  writeFileSync(path("hosts"), "127.0.0.1 localhost chat.example.org\n");
  execFileSync("mount", ["--bind", path("hosts"), "/etc/hosts"]);
  const blocks = [...readFileSync(`${root}/docs/HTTPS.md`, "utf8").matchAll(/```yaml\n(.*?)```/gs)];
  for (const [at, name] of ["traefik.yml", "chat.yml"].entries()) writeFileSync(path(name), blocks[at][1].replaceAll("/etc/traefik", space.folder));
  run(["traefik", "--configFile", path("traefik.yml")]);

  const bridge = (...more) => server("chat-web", "127.0.0.1:8080", ["--node", nodes[0].listen, "--public-url", PAGE, ...more]);
  const webhook = () => output("curl", "-sS", `${PAGE}hook/${token}`, "-d", '{"text":"by webhook"}');
  const doctor = () => output(program("chat"), "doctor", "--data", path("n0"));

  await test.step("the error, the log and the doctor name a missing --trusted-proxy", async () => {
    const web = await bridge();
    await until("Traefik forwards", async () => (await output("curl", "-s", `${PAGE}ready`)).includes("true"));
    for (const text of [await doctor(), await webhook(), web.output()]) assert.match(text, /--trusted-proxy 127\.0\.0\.1/);
    await web.stop();
  });

  await bridge("--trusted-proxy", "127.0.0.1");
  await test.step("with it, webhooks and browsers work", async () => {
    assert.equal(await webhook(), "ok");
    const page = await join_as(browser, `${PAGE}#ops`, "bob", { ignoreHTTPSErrors: true });
    await page.getByText("by webhook").waitFor();
    await say_and_wait(page, "by browser");
    assert.match(await output("curl", "-s", `${PAGE}metrics`), /^chat_web_websockets\S* 1$/m);
    assert.doesNotMatch(await doctor(), /--trusted-proxy/);
  });

  await test.step("an upload may take more than a minute", async () => {
    writeFileSync(path("slow.bin"), Buffer.alloc(7_000 * 1024));
    const upload = ["--limit-rate", "100k", "-T", "slow.bin", "-H", `Authorization: Bearer ${token}`];
    assert.match(await output("curl", "-sS", ...upload, `${PAGE}files/slow.bin?room=ops&send=true`), /"link":/);
  });
});
