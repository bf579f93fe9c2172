// Tests the web app on another machine of the network over plain http, where browsers disable the features that need a
// secure context.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";

import { join_as, launch, open_or_create_room, say, say_and_wait } from "./support/browser.mjs";
import { can_make_lan, lan } from "./support/lan.mjs";
import { COMMAND_TIMEOUT, program, start, until, workspace } from "./support/programs.mjs";
import { composer, stage } from "./support/stack.mjs";
import { room_link } from "./support/team.mjs";
import { ALONE, expect, test } from "./support/test.mjs";
import { accept, PASSWORD } from "./support/welcome.mjs";
import { article, complaints, enter, figure, in_settings, is, shows, sign_out } from "./support/page-checks.mjs";

test.skip(!can_make_lan(), "network namespaces need root");

// Every running Chromium drops its requests when a network interface appears.
test.describe.configure(ALONE);

let space;
let office;
let browser;
let on;
let url;

test.beforeAll(async () => {
  space = workspace();
  office = lan(space.folder);
  browser = await launch(office.chromium);
  on = await stage(browser, { web_listen: `${office.server}:0`, web_args: ["--open"] });
  url = on.url;
});

test.afterAll(async () => {
  await browser?.close();
  await on?.close();
  office?.close();
  space?.close();
});

async function open(page, room) {
  await page.goto(`${url}#${room}`);
  await is(page, "online");
  await open_or_create_room(page);
  await page.getByRole("heading", { name: room }).waitFor();
}

test("over plain http, two tabs use separate connections and stay in sync", async () => {
  const first = await join_as(browser, `${url}#plain`, "ann", { colorScheme: "light" });
  const second = await first.context().newPage();
  const seen = [first, second].map(complaints);
  await open(second, "plain");
  for (const page of [first, second]) {
    const has = await page.evaluate(() => [
      globalThis.isSecureContext,
      "locks" in navigator,
      "clipboard" in navigator,
      "serviceWorker" in navigator,
      "randomUUID" in crypto,
    ]);
    assert.deepEqual(has, [false, false, false, false, false]);
  }
  await until("each tab has one connection", async () => (await figure(on.bridge(), "chat_web_websockets")) === 2);

  const bob = await join_as(browser, `${url}#plain`, "bob");
  seen.push(complaints(bob));
  await composer(second).pressSequentially("from the se");
  await bob.getByTestId("typing").getByText("ann is typing").waitFor();
  await expect(composer(first)).toHaveValue("from the se");
  await say_and_wait(second, "from the second");
  await say_and_wait(first, "from the first");
  await say(bob, "from bob");
  const all = ["from the second", "from the first", "from bob"];
  for (const page of [first, second, bob]) await shows(page, all);

  await in_settings(first, (dialog) => dialog.getByLabel("Theme").selectOption("dark"));
  await expect(second.locator("html")).toHaveAttribute("data-theme", "dark");
  await second.reload();
  await is(second, "online");
  await shows(second, all);
  await enter(second, "elsewhere");

  // A message that the user reads in one tab counts as read in the other tab. Over plain http, the tabs have separate
  // connections, so the other tab learns the read marker from the server.
  for (const page of [first, second]) await room_link(page, "elsewhere").click();
  await say(bob, "not read yet");
  for (const page of [first, second]) await room_link(page, /plain.*1/).waitFor();
  await room_link(second, "plain").click();
  await expect(first).toHaveTitle(/^elsewhere/);

  await sign_out(second);
  for (const page of [first, second]) await page.getByRole("textbox", { name: "Your name" }).waitFor();
  assert.deepEqual(seen.flat(), []);
  await first.context().close();
  await bob.context().close();
});

test("over plain http, the next tab sends a closed tab's unsent message", async () => {
  const first = await join_as(browser, `${url}#kept`, "cid");
  const other = await on.writer("dot", "kept");
  const web = on.bridge();
  process.kill(web.pid, "SIGSTOP");
  try {
    await say(first, "kept over a reload");
    await article(first, "kept over a reload").and(first.locator('[data-status="pending"]')).waitFor();
    const context = first.context();
    const second = context.newPage();
    await first.close();
    process.kill(web.pid, "SIGCONT");
    await open(await second, "kept");
    await shows(await second, ["kept over a reload"]);
    assert.deepEqual(await other.texts(), ["kept over a reload"]);
    await context.close();
  } finally {
    process.kill(web.pid, "SIGCONT");
  }
  other.close();
});

test("in an encrypted network, a command sends a password only if its user names the network too", async ({ on_end }) => {
  const network = `${office.server}/30`;
  const up = await start("chat", ["up", "--team", "Acme", "--ports", "0", "--web", `${office.server}:0`, "--encrypted-network", network], space);
  on_end(up.kill);
  const page = await (await browser.newContext()).newPage();
  await page.goto(`http://${up.ready.web}/${/#code=\w+/.exec(up.output())[0]}`);
  await accept(page, "olga");
  const login = (CHAT_ENCRYPTED_NETWORK) =>
    spawnSync(program("chat"), ["login", `http://${up.ready.web}`, "--name", "olga"], { ...COMMAND_TIMEOUT, env: space.env({ CHAT_ENCRYPTED_NETWORK }), input: PASSWORD, encoding: "utf8" });
  for (const other of ["", "10.8.0.0/24"]) assert.match(login(other).stderr, /not sent.*CHAT_ENCRYPTED_NETWORK/s);
  assert.equal(login(network).status, 0);
});
