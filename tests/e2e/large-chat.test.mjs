// Tests the web app and the terminal client in a chat that is too large for them to load all people and rooms.

import assert from "node:assert/strict";
import { dirname } from "node:path";

import { open_script } from "../../bench/day/clients/script.mjs";
import { histories } from "../../bench/day/history.mjs";
import { PASSWORD } from "../../bench/day/history/rows.mjs";
import { Servers } from "../../bench/day/servers.mjs";
import { room_is_open, say } from "./support/browser.mjs";
import { program } from "./support/programs.mjs";
import { article, composer } from "./support/stack.mjs";
import { DESKTOP } from "./support/team.mjs";
import { test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

const version = { name: "tested", programs: dirname(program("chat")), is_previous: false };
let servers, history, node;

test.beforeAll(async () => {
  servers = new Servers(version.programs);
  [history] = await histories({ people: 6, absent: 900, messages: 100, boots: 1, is_plain: true }, [version], servers.space.folder);
  node = await servers.start_node("n1", { copy_of: history.data });
});
test.afterAll(() => servers.close());

/** Signs in as somebody whom no client has loaded. */
async function stranger(on_end, name, full_name) {
  const script = await open_script(node.address, { name, password: PASSWORD });
  on_end(script.close);
  await script.ask({ type: "profile", full_name });
  return script;
}

test("the web app loads the people whom it shows, and finds the others and their rooms", async ({ browser, on_end }) => {
  const bridge = await servers.start_bridge(node);
  const page = await browser.newPage({ ...DESKTOP, serviceWorkers: "block" });
  const errors = [];
  page.on("pageerror", (error) => errors.push(error));
  const saved = { ...history.accounts.person0, member: "person0" };
  await page.addInitScript((all) => Object.entries(all).forEach(([key, text]) => (localStorage[`chat.${key}`] = text)), saved);
  await page.goto(`http://${bridge.address}/#lobby`);
  await room_is_open(page);
  await page.getByText("and many more").waitFor();

  const writer = await stranger(on_end, "absent701", "Wanda Writer");
  await writer.ask({ type: "join", room: "lobby" });
  await writer.ask({ type: "send", room: "lobby", text: "hello from afar" });
  await article(page, "hello from afar").getByText("Wanda Writer").waitFor();
  await writer.ask({ type: "profile", full_name: "Wanda Wedded" });
  await article(page, "hello from afar").getByText("Wanda Wedded").waitFor();

  await stranger(on_end, "absent702", "Quentin Zabriskie");
  await composer(page).pressSequentially("@zabr");
  await page.getByRole("option", { name: /absent702/ }).waitFor();
  await stranger(on_end, "absent703", "Carla Card");
  await say(page, "/whois absent703");
  await page.getByRole("dialog").getByText("Carla Card").waitFor();
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Find more rooms" }).click();
  await page.getByRole("dialog").getByRole("textbox").fill("spare58");
  await page.getByRole("dialog").getByText("spare587").waitFor();
  await page.keyboard.press("Escape");

  // Enter comes before the node's answer, while the web app knows only absent701 and others with longer names.
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Room or person" }).evaluate((input) => {
    input.value = "absent70";
    input.dispatchEvent(new Event("input", { bubbles: true }));
    input.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true }));
  });
  await page.waitForURL(/absent70$/);
  assert.deepEqual(errors, []);
});

test("the terminal's switcher finds people and rooms that the client has not loaded", async ({ on_end }) => {
  await stranger(on_end, "absent704", "Tamara Yablonsky");
  const tmux = terminals(servers.space);
  on_end(() => tmux.close());
  const window = tmux.open([program("chat-tui"), "--node", node.address, "--name", "gil"]);
  await window.shows("many more");
  window.press("C-k");
  window.type("yabl");
  await window.shows("Tamara Yablonsky");
  window.press("C-u");
  window.type("#spare58");
  await window.shows("#spare587");

  process.kill(node.pid, "SIGSTOP");
  window.press("C-u");
  window.type("absent70");
  await window.shows("absent704");
  window.press("Enter");
  process.kill(node.pid, "SIGCONT");
  await window.shows("@absent70 is offline");
});
