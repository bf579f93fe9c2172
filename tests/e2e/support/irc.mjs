// A team whose chat has ports for IRC, with weechat and irssi in terminals, and a client that shows the lines themselves.

import { execFileSync } from "node:child_process";
import { connect } from "node:net";
import { createInterface } from "node:readline";

import { start, until, workspace } from "./programs.mjs";
import { empty_team, PASSWORD } from "./team.mjs";
import { terminals } from "./tmux.mjs";

/** A window in which no line of IRC wraps or scrolls away. */
const LARGE = { columns: 600, rows: 100 };

/** Starts a chat like `empty_team`, and a second bridge for IRC. `options` are those of `stage`. */
export async function irc_team(browser, on_end, options = {}) {
  const space = workspace();
  const tmux = terminals(space);
  const closers = [tmux.close];
  on_end(async () => {
    for (const close of closers) await close();
    // The clients save their settings when their terminal closes.
    await until("the folder is removed", () => space.close() ?? true);
  });
  const team = await empty_team(browser, on_end, options);
  const certificate = `${space.folder}/cert.pem`;
  const key = `${space.folder}/key.pem`;
  const subject = ["-subj", "/CN=127.0.0.1", "-addext", "subjectAltName=DNS:127.0.0.1,IP:127.0.0.1"];
  const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-noenc", "-days", "2"];
  execFileSync("openssl", ["req", ...kind, ...subject, "-keyout", key, "-out", certificate], { stdio: "pipe" });
  const ports = ["--listen", "--irc", "--irc-tls"].flatMap((option) => [option, "127.0.0.1:0"]);
  const args = [...ports, "--open", "--tls-cert", certificate, "--tls-key", key, "--node", team.listen, "--secret-file", space.secret];
  const bridge = await start("chat-web", args, space);
  closers.push(bridge.kill);
  const [plain_port, tls_port] = [bridge.ready.irc, bridge.ready.irc_tls].map((address) => Number(address.split(":")[1]));
  const server = { tmux, folder: space.folder, certificate, port: tls_port };
  return {
    ...team,
    server,
    weechat: (name) => weechat(server, name),
    irssi: (name) => irssi(server, name),
    raw: async (name, capabilities) => {
      const client = await raw_client(plain_port, name, capabilities);
      closers.unshift(client.close);
      return client;
    },
  };
}

/** Starts weechat, and signs in with SASL by the lines of docs/IRC.md. */
async function weechat({ tmux, folder, certificate, port }, name) {
  const trust = `/set weechat.network.gnutls_ca_user ${certificate}`;
  const terminal = tmux.open(["weechat", "--dir", `${folder}/weechat-${name}`, "--run-command", trust], LARGE);
  await terminal.shows("gnutls_ca_user");
  // weechat takes lines that arrive together for a paste, so each waits until the last has had its effect.
  const command = async (line, effect) => {
    terminal.say(line);
    await terminal.shows(effect);
  };
  await command(`/server add chat 127.0.0.1/${port} -ssl -nicks=${name} -sasl_username=${name} -anti_flood_prio_high=0`, "server added");
  await command(`/set irc.server.chat.sasl_password "${PASSWORD}"`, "irc.server.chat.sasl_password = ");
  terminal.say("/connect chat");
  return {
    ...terminal,
    /** Shows the window of a room or a person, as soon as weechat has opened it. */
    go_to: async (target) => {
      await until(`weechat lists ${target}`, () => new RegExp(`^ ?\\d+\\. +${target}\\b`, "m").test(terminal.screen()));
      terminal.say(`/buffer ${target}`);
      await until(`weechat is in ${target}`, () => new RegExp(`\\[irc/chat\\] \\d+:${target}\\b`).test(terminal.screen()));
    },
  };
}

/** Starts irssi, and signs in with `PASS` by the lines of docs/IRC.md. */
async function irssi({ tmux, folder, certificate, port }, name) {
  const terminal = tmux.open(["env", `SSL_CERT_FILE=${certificate}`, "irssi", "--home", `${folder}/irssi-${name}`], LARGE);
  await terminal.shows("[(status)]");
  const command = async (line, effect) => {
    terminal.say(line);
    await terminal.shows(effect);
  };
  // Without this, irssi takes the test's quick typing for a paste.
  await command("/set paste_detect_time 0", "paste_detect_time 0\n");
  await command(`/network add -nick ${name} -cmdspeed 1 chat`, "Network chat saved");
  const save_password = (password) => terminal.say(`/server add -auto -tls -network chat 127.0.0.1 ${port} "${password}"`);
  save_password(PASSWORD);
  terminal.say("/connect chat");
  return {
    ...terminal,
    save_password,
    /** Shows the window of a room or a person, as soon as irssi has opened it. */
    go_to: (target) =>
      until(`irssi is in ${target}`, () => {
        if (terminal.screen().trimEnd().endsWith(`[${target}]`)) return true;
        terminal.say(`/window goto ${target}`);
        return false;
      }),
  };
}

/** Splits a line of IRC. `bytes` is its length on the wire without the tags. */
function parse(line) {
  const [, tags = "", rest] = /^(?:@(\S*) )?(.*)$/s.exec(line);
  const [, from, command, middle, last] = /^(?::([^ !]*)\S* )?(\S+)((?: [^ :][^ ]*)*)(?: :(.*))?$/s.exec(rest);
  const params = [...middle.split(" ").slice(1), ...(last === undefined ? [] : [last])];
  const pairs = tags.split(";").map((tag) => /^([^=]*)=?(.*)$/.exec(tag).slice(1));
  return { tags: Object.fromEntries(pairs), from, command, params, text: params.at(-1), bytes: Buffer.byteLength(rest) + 2 };
}

/** Signs in a member for whatever Debian's clients cannot do or show. `lines` has all that has arrived. */
export async function raw_client(port, name, capabilities = []) {
  const socket = connect({ host: "127.0.0.1", port, noDelay: true });
  const lines = [];
  const send = (...texts) => socket.write(texts.map((text) => `${text}\r\n`).join(""));
  let on_pong;
  createInterface({ input: socket }).on("line", (text) => {
    const line = parse(text);
    if (line.command === "PING") send(`PONG :${line.text}`);
    else if (line.command === "PONG") on_pong();
    else lines.push(line);
  });
  /** Sends commands, and returns the lines that arrive until all of them are answered. */
  const ask = (...texts) =>
    new Promise((resolve, reject) => {
      const before = lines.length;
      const closed = () => reject(new Error(`the connection ended after ${JSON.stringify(lines.at(-1))}`));
      socket.once("close", closed);
      on_pong = () => {
        socket.off("close", closed);
        resolve(lines.slice(before));
      };
      send(...texts, "PING answered");
    });
  const gets = (what, matches) => until(`${name} gets ${what}`, () => lines.find(matches));
  if (capabilities.length > 0) send(`CAP REQ :${capabilities.join(" ")}`, "CAP END");
  await ask(`PASS :${PASSWORD}`, `NICK ${name}`, `USER ${name} 0 * :${name}`);
  await gets("a welcome", (line) => line.command === "001");
  return { lines, ask, gets, close: () => socket.destroy() };
}
