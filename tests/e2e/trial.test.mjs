// Tests that the lines in the empty lobby of a trial work as they are shown, and that the steps of its guide really happen.

import { assert_accessible } from "./support/axe.mjs";
import { join_as, say, say_and_wait, worker_is_active } from "./support/browser.mjs";
import { run_chat, start, until, workspace } from "./support/programs.mjs";
import { article } from "./support/stack.mjs";
import { tcp_client } from "./support/tcp-client.mjs";
import { PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

async function trial(on_end, { more = [], stop_ms = 5000 } = {}) {
  const space = workspace();
  const tmux = terminals(space);
  const args = ["up", "--ports", "0,0", "--web", "127.0.0.1:0", "--data", `${space.folder}/data`, ...more];
  const chat = await start("chat", args, space, { env: { CHAT_TEST_TIMERS: `trial-stop=${stop_ms}` } });
  on_end(async () => {
    tmux.close();
    await chat.kill();
    space.close();
  });
  const [link, code] = await until("the owner's link is printed", () => /http\S+#code=(\w+)/.exec(chat.output()));
  const operate = (...words) => run_chat([...words, "--data", `${space.folder}/data/n1`], space.env());
  const restart = (...options) => chat.kill().then(() => start("chat", [...args, ...options], space));
  return { chat, tmux, link, code, operate, restart };
}

test("the lobby of a trial leads to the terminal, telnet, a script and the monitor", async ({ browser, on_end }) => {
  const { chat, tmux } = await trial(on_end);
  const page = await join_as(browser, `http://${chat.ready.web}/`, "ann");
  const guide = page.getByRole("region", { name: "First steps" });
  await guide.waitFor();
  await assert_accessible(page, "the first steps");
  await expect(page.locator("article")).toHaveCount(0);
  const [terminal, telnet, script, monitor] = await guide.locator("code").allInnerTexts();
  const run = (line) => tmux.open(["sh", "-c", `cd '${process.cwd()}' && ${line}`]);
  await run(terminal).shows("connected");
  await run(telnet).shows("Connected");
  await run(monitor).shows("n2");
  run(script);
  await article(page, "load average").waitFor();
});

test("the printed link leads through a failover, an alert and a runbook without servers", async ({ browser, on_end }) => {
  const { chat, link } = await trial(on_end);
  const page = await browser.newPage();
  await page.goto(link);
  await page.getByText("makes you the owner").waitFor();
  await page.getByLabel("Your name").fill("Noor Haddad");
  await page.getByLabel("New password").fill(PASSWORD);
  await assert_accessible(page, "the owner's link");
  await page.keyboard.press("Enter");

  const stop = page.getByRole("button", { name: /^Stop n/ });
  const label = await stop.innerText();
  const { name, listen } = chat.ready.nodes.find((node) => label === `Stop ${node.name}`);
  await assert_accessible(page, "the owner's guide");
  await stop.click();
  await article(page, `${name} is stopped`).waitFor();
  await expect(stop).not.toHaveText(label);
  await say_and_wait(page, "still writing");
  await expect(article(page, "still writing")).toContainText("Noor Haddad");
  await article(page, `${name} is back`).waitFor();
  const visitor = await tcp_client(listen, { name: "vic" }, "lobby");
  await until("the node has caught up", async () => JSON.stringify(await visitor.ask({ type: "history", room: "lobby" })).includes("still writing"));
  visitor.close();

  await page.getByRole("button", { name: "Get an alert" }).click();
  await page.getByRole("button", { name: "Acknowledge", exact: true }).click();
  await expect(article(page, "sample alert")).toContainText("has acknowledged it");
  await page.getByRole("button", { name: "Pin a runbook" }).click();
  await expect(article(page, "stop everything")).toBeInViewport();
  await assert_accessible(page, "the last step");
  await worker_is_active(page);
  await chat.kill();
  await page.getByText(/Messages as of/).waitFor();
  await page.reload();
  await say(page, "/pins");
  await page.getByRole("complementary").getByText("pg_ctl promote").waitFor();
});

test("a visitor joins with a full name, and keeps that account as the owner", async ({ browser, on_end }) => {
  const { chat, link, code, restart } = await trial(on_end);
  const page = await join_as(browser, `http://${chat.ready.web}/`, "Noor Haddad");
  await say_and_wait(page, "hello");
  const tab = await page.context().newPage();
  await tab.goto(link);
  await tab.getByLabel("New password").fill(PASSWORD);
  await assert_accessible(tab, "the owner's link for a guest");
  await tab.keyboard.press("Enter");
  await tab.getByRole("button", { name: "Get an alert" }).waitFor();
  await expect(article(tab, "hello")).toContainText("Noor Haddad");

  const late = await tcp_client(chat.ready.nodes[0].listen, { name: "eve" }, "lobby");
  await late.expect({ type: "password", new: PASSWORD });
  for (const frame of [{ type: "become_owner", ticket: code }, { type: "trial", step: "stop" }])
    expect((await late.ask(frame)).code).toBe("forbidden");
  late.close();

  const team = await restart("--team", "Acme");
  await expect.poll(team.output).toContain("Acme is invite-only").finally(() => team.kill());
});

test("the operator stops one node at a time, and only while the chat is a trial", async ({ on_end }) => {
  const { operate } = await trial(on_end, { stop_ms: 600_000 });
  operate("machine", "stop", "n2");
  expect(() => operate("machine", "stop", "n1")).toThrow(/stopped already/);
  operate("team", "set", "--access", "invite-only", "--yes");
  expect(() => operate("machine", "stop", "n1")).toThrow(/only in a trial/);
  const team = await trial(on_end, { more: ["--team", "Acme"] });
  team.operate("team", "set", "--access", "open", "--yes");
  expect(() => team.operate("machine", "stop", "n2")).toThrow(/only in a trial/);
});
