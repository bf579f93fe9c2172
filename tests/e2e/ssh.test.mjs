// Tests OpenSSH's client in tmux beside a browser: both write, and the web app signs the SSH key out.

import assert from "node:assert/strict";

import { settings } from "./support/administration.mjs";
import { join_as, say } from "./support/browser.mjs";
import { article } from "./support/page-checks.mjs";
import { workspace } from "./support/programs.mjs";
import { ssh_chat } from "./support/ssh.mjs";
import { QUICK, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

const PASSWORD = "tea at four";
const PROMPT = "belongs to somebody with a password";

test("a member's key signs in over SSH until the web app signs that device out", QUICK, async ({ browser, on_end }) => {
  const space = workspace();
  const chat = await ssh_chat(space);
  const tmux = terminals(space);
  on_end(async () => {
    tmux.close();
    await chat.stop();
    space.close();
  });
  const page = await join_as(browser, chat.url, "alice");
  const dialog = page.getByRole("dialog");
  await say(page, "/password");
  await page.getByLabel("New password").fill(PASSWORD);
  await page.keyboard.press("Enter");
  await dialog.getByText("is yours").waitFor();
  await page.keyboard.press("Escape");

  const { command, fingerprint } = chat.person("alice");
  const first = tmux.open(command);
  await first.shows(PROMPT);
  first.say(PASSWORD);
  await first.shows(fingerprint);
  first.press("y");
  await first.shows("remembered");
  first.say("from ssh 🎉");
  await article(page, "from ssh 🎉").waitFor();
  first.press("C-q");
  await first.shows("[ended 0]");
  assert.ok(!first.screen().includes("from ssh"), "the terminal shows the shell's screen again");

  const second = tmux.open(command);
  await second.shows("● alice");
  await say(page, "from the page");
  await second.shows("from the page");
  await settings(page, "Devices");
  await dialog.getByRole("button", { name: `Sign out SSH ${fingerprint.slice(0, 20)}` }).click();
  await second.shows("signed out");
  await tmux.open(command).shows(PROMPT);
});
