// Tests an IRC bot that knows nothing of this chat: Debian's Limnoria, as an app and as a member.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";

import { messages, say_and_wait } from "./support/browser.mjs";
import { irc_team } from "./support/irc.mjs";
import { until } from "./support/programs.mjs";
import { article } from "./support/stack.mjs";
import { DESKTOP, PASSWORD } from "./support/team.mjs";
import { test } from "./support/test.mjs";

/** Python takes this long at most to start a bot on a busy machine. */
const START_MS = 60_000;

/** Writes the settings of docs/IRC.md, and returns a function that starts the bot. */
function limnoria({ tmux, folder, certificate, port }, name, secret) {
  const home = `${folder}/${name}`;
  const settings = {
    nick: name,
    networks: "chat",
    "networks.chat.servers": `127.0.0.1:${port}`,
    "networks.chat.sasl.username": name,
    "networks.chat.sasl.password": secret,
    "networks.chat.channels": "#ops",
    "networks.chat.ssl.authorityCertificate": certificate,
    "protocols.ssl.verifyCertificates": "True",
    "protocols.irc.throttleTime": "0",
    "plugins.Utilities": "True",
  };
  mkdirSync(home);
  writeFileSync(`${home}/bot.conf`, Object.entries(settings).map(([key, value]) => `supybot.${key}: ${value}\n`).join(""));
  return async () => {
    const terminal = tmux.open(["env", "--chdir", home, "supybot", "--allow-root", "bot.conf"], { columns: 200, rows: 100 });
    await terminal.shows("Join to #ops on chat synced", START_MS);
    return terminal;
  };
}

test("Limnoria answers a command from the web app, and not again after its restart", async ({ browser, on_end }) => {
  const team = await irc_team(browser, on_end);
  for (const name of ["carol", "butler"]) (await team.member(name, "ops")).close();
  const { secret: token } = team.people("app", "create", "robot", "--room", "ops", "--read");
  const starters = [limnoria(team.server, "robot", token), limnoria(team.server, "butler", PASSWORD)];
  const start_both = () => Promise.all(starters.map((start) => start()));
  const [carol, bots] = await Promise.all([team.sign_in("carol", DESKTOP, `${team.url}#ops`), start_both()]);
  // The answer differs from the command, and from the answers of the other bot and the other round.
  const command_both = async (round) => {
    for (const name of ["robot", "butler"]) {
      await say_and_wait(carol, `${name}: echo $botnick answers ${round}`);
      await article(carol, `${name} answers ${round}`).waitFor();
    }
  };
  await command_both("first");

  for (const bot of bots) bot.press("C-c");
  await until("both bots have ended", () => bots.every((bot) => bot.screen().includes("[ended")), START_MS);
  await start_both();
  await command_both("second");
  const answers = (await messages(carol)).flatMap(({ text }) => text.match(/(?:robot|butler) answers \w+/) ?? []);
  assert.deepEqual(answers, ["robot answers first", "butler answers first", "robot answers second", "butler answers second"]);
});
