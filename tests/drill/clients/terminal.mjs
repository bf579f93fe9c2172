// The terminal client, the commands for scripts, curl, ssh and weechat, with the settings of the manual.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { terminals } from "../../e2e/support/tmux.mjs";
import { connections_to_bridges, SHARED_NAME } from "../support/network.mjs";
import { CHAT, ENVIRONMENT, folder, run, start, until } from "../support/processes.mjs";
import { PASSWORD } from "../support/team.mjs";

const URL = `https://${SHARED_NAME}`;
const PROMPT = "password";

/** After this time, a bridge has had a line confirmed by `PONG`, and has told the nodes. Younger lines may come again. */
const IRC_UNCONFIRMED_MS = 6000;

export const terminal_client = {
  row: "chat-tui",
  limit_s: 10,
  async start(talk) {
    const terminal = await open_chat_tui(talk);
    await say(terminal, talk, "Before");
    return in_terminal(terminal, talk);
  },
};

export const chat_send = {
  row: "chat send",
  limit_s: 10,
  async start(talk, round) {
    const command = [CHAT, "send", ...(await app_options(talk, round))];
    return sender(talk, (text) => run([...command, text]));
  },
};

export const chat_tail = {
  row: "chat tail -f",
  limit_s: 10,
  async start(talk, round) {
    const tail = start(talk.room, [CHAT, "tail", "-f", ...(await app_options(talk, round))]);
    const text = await talk.say("Before");
    await until("chat tail prints", () => tail.output().includes(text));
    return {
      go_on: () => talk.stream_is_shown(tail.output),
      shown: tail.output,
      explain: tail.output,
      close: tail.kill,
    };
  },
};

export const curl = {
  row: "curl",
  limit_s: 10,
  async start(talk, round) {
    const header = `Authorization: Bearer ${await app_token(talk, round)}`;
    const command = ["curl", "-fsS", "--connect-timeout", "6", "-H", header, `${URL}/send`];
    return sender(talk, (text) => run([...command, "-d", JSON.stringify({ room: talk.room, text })]));
  },
};

/** The open session ends by itself, and sue then types `ssh chat` again. */
export const ssh = {
  row: "ssh, started again",
  limit_s: 60,
  async start(talk) {
    const is_new = !existsSync("/run/drill/sue");
    const home = folder("sue");
    if (is_new) await set_up_ssh(home);
    const connect = () => open_terminal("sue", ["ssh", "-F", `${home}/config`, "chat"]);
    const enter_room = async (word) => {
      await terminal.shows("● sue");
      terminal.say(`/join ${talk.room}`);
      await terminal.shows(`│#${talk.room}`);
      await say(terminal, talk, word);
    };
    let terminal = connect();
    if (is_new) {
      await terminal.shows(PROMPT);
      terminal.say(PASSWORD);
      await terminal.shows("SHA256:");
      terminal.press("y");
      await terminal.shows("remembered");
    }
    await enter_room("Before");
    return {
      async go_on() {
        await terminal.shows("[ended 255]");
        terminal.close();
        terminal = connect();
        await enter_room("After");
        await talk.stream_is_shown(terminal.screen);
      },
      shown: () => terminal.settled(),
      explain: () => terminal.screen(),
      close: () => terminal.close(),
    };
  },
};

export const weechat = {
  row: "weechat",
  limit_s: 60,
  async start(talk, { victims }) {
    const commands = [
      `/server add chat ${SHARED_NAME}/6697 -ssl -nicks=ivy -sasl_username=ivy -anti_flood_prio_high=0`,
      `/set irc.server.chat.sasl_password "${PASSWORD}"`,
      ...manual_lines("IRC.md", /^\/set \S+ \d+$/gm),
      "/connect chat",
    ];
    const terminal = open_terminal("ivy", ["weechat", "--temp-dir", "--run-command", commands.join(";")]);
    await terminal.shows("#lobby");
    // weechat chooses one of the addresses at random.
    await until("weechat is on the machine that will die", () => is_on(victims[0], terminal), 120_000, 2000);
    terminal.say(`/join -server chat #${talk.room}`);
    await terminal.shows(`:#${talk.room}`);
    await say(terminal, talk, "Before");
    await terminal.shows(await talk.say("Received, but unread"));
    await sleep(IRC_UNCONFIRMED_MS);
    return {
      ...in_terminal(terminal, talk),
      repeats_last_moment: true,
      // IRC acknowledges nothing, so a line that is typed before weechat has noticed the silence is lost.
      async go_on() {
        await talk.stream_is_shown(terminal.screen);
        await say(terminal, talk, "After");
      },
    };
  },
};

/** The open terminal of an `Office`. */
export async function watched_terminal(talk, machines) {
  let terminal = await open_chat_tui(talk);
  await say(terminal, talk, "Before");
  const is_terminal = ({ pid }) => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("\0tui\0");
  return {
    write: (text) => terminal.say(text),
    shown: () => terminal.screen(),
    whole_screen: () => terminal.screen(),
    /** While the client looks for a fitter machine, it has several connections. */
    async connection() {
      const [{ port, address }, ...more] = (await connections_to_bridges()).filter(is_terminal);
      return (
        more.length === 0 && {
          id: port,
          machine: machines.find((machine) => machine.address === address).name,
        }
      );
    },
    async restart() {
      terminal.close();
      terminal = await open_chat_tui(talk);
    },
    /** Does not wait for a session. */
    restart_offline() {
      terminal.close();
      terminal = start_chat_tui(talk);
    },
    close: () => terminal.close(),
  };
}

/** The script of an `Office`. */
export async function watched_script(talk, machines) {
  const command = [CHAT, "send", ...(await app_options(talk, { victims: machines }))];
  const write = (text) => run([...command, text]);
  await write(talk.expect("Before"));
  return { write };
}

const start_chat_tui = ({ room }) =>
  open_terminal("tim", [CHAT, "tui", URL, "--name", "tim", "--room", room]);

async function open_chat_tui(talk) {
  const is_new = !existsSync("/run/drill/tim");
  const terminal = start_chat_tui(talk);
  if (is_new) {
    await terminal.shows(PROMPT);
    terminal.say(PASSWORD);
  }
  await terminal.shows("● tim");
  return terminal;
}

async function is_on(machine, terminal) {
  const connection = (await connections_to_bridges()).find(({ program }) => program === "weechat");
  if (connection?.address === machine.address) return terminal.screen().includes("[ivy");
  if (connection) terminal.say("/reconnect chat");
  return false;
}

/** Returns the settings in a page of the manual, so that the drill tests what people copy. */
function manual_lines(page, pattern) {
  const lines = readFileSync(`docs/${page}`, "utf8").match(pattern);
  assert.ok(lines, `docs/${page} has no ${pattern}`);
  return lines;
}

async function set_up_ssh(home) {
  await run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", `${home}/key`]);
  const host_key = await run(["curl", "-fsS", `${URL}/ssh-key`]);
  writeFileSync(`${home}/known_hosts`, `[${SHARED_NAME}]:2222 ${host_key}\n`);
  const own = [`User sue`, `IdentityFile ${home}/key`, `UserKnownHostsFile ${home}/known_hosts`];
  writeFileSync(
    `${home}/config`,
    // ssh takes the first value of each option.
    [...own, ...manual_lines("SSH.md", /^Host chat\n( .*\n)+/m).slice(0, 1)].join("\n"),
  );
}

function open_terminal(user, command) {
  const tmux = terminals({ env: (more) => ({ ...ENVIRONMENT, HOME: folder(user), ...more }) });
  const terminal = tmux.open(command, { columns: 160, rows: 50 });
  const shows = (text) =>
    until(
      `the terminal shows "${text}"`,
      () => terminal.screen().includes(text) || assert.fail(terminal.screen()),
    );
  return { ...terminal, shows, close: tmux.close };
}

async function say(terminal, talk, word) {
  const text = talk.expect(word);
  terminal.say(text);
  await talk.arrives(text);
}

function in_terminal(terminal, talk) {
  return {
    go_on: () => Promise.all([say(terminal, talk, "After"), talk.stream_is_shown(terminal.screen)]),
    shown: terminal.settled,
    explain: terminal.screen,
    close: terminal.close,
  };
}

async function sender(talk, send) {
  const deliver = async (word) => {
    const text = talk.expect(word);
    await send(text);
    await talk.arrives(text);
  };
  await deliver("Before");
  return { go_on: () => deliver("After") };
}

async function app_token({ room }, { victims }) {
  const create = () => victims[0].type(`chat app create ${room} --room ${room} --read --yes`);
  return /app-[\w.-]+/.exec(await until("the machine knows the room", create))[0];
}

async function app_options(talk, round) {
  const file = `${folder("apps")}/${talk.room}`;
  writeFileSync(file, await app_token(talk, round), { mode: 0o600 });
  return ["--node", URL, "--token-file", file, "--room", talk.room];
}
