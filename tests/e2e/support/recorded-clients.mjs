// The real web app and the real terminal client, behind the methods of the benchmark's clients. Each records its requests.

import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { prevent_polling, room_is_open } from "./browser.mjs";
import { until } from "./programs.mjs";
import { DESKTOP, room_link } from "./team.mjs";
import { terminals } from "./tmux.mjs";

/** Passes connections on to `target`, until `cut` ends them. `on_connection` gets each client's socket. */
async function cuttable_proxy(target, on_connection = () => {}) {
  const [host, port] = target.split(":");
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (client) => {
    const server_side = connect({ host, port: Number(port), noDelay: true });
    for (const socket of [client, server_side]) sockets.add(socket.on("error", () => {}));
    client.pipe(server_side);
    // The terminal client would learn the node's own address from `stats`, and reconnect there. It would also
    // accept the offer of TLS, and so hide its requests.
    const changed = (text) => text.replaceAll(target, address).replace(/,"tls":"[^"]*"/, "");
    server_side.on("data", (chunk) => client.write(changed(chunk.toString("latin1")), "latin1"));
    on_connection(client);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${server.address().port}`;
  const cut = () => sockets.forEach((socket) => socket.destroy());
  return { address, cut, close: () => (cut(), server.close()) };
}

/** The browser knows the account and its rooms from an earlier visit. */
export async function real_page(browser, { bridge, account, rooms, record }) {
  const proxy = await cuttable_proxy(bridge.address);
  const page = await browser.newPage({ ...DESKTOP, serviceWorkers: "block" });
  page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => record(JSON.parse(payload))));
  const saved = { ...account, member: account.name, rooms: JSON.stringify(rooms), current: rooms[0] };
  await page.addInitScript(
    (all) => Object.entries(all).forEach(([key, text]) => (localStorage[`chat.${key}`] = text)),
    saved,
  );
  await page.addInitScript(prevent_polling);
  const say = async (text) => {
    await page.locator("textarea").last().fill(text);
    await page.keyboard.press("Enter");
  };
  const click_on_newest = async (name) => {
    const newest = page.locator("article[data-message-id]").last();
    await newest.hover();
    await newest.getByRole("button", { name, exact: true }).click();
  };
  return {
    start: () => page.goto(`http://${proxy.address}/`).then(() => room_is_open(page)),
    open_room: (room) => room_link(page, room).click(),
    write: say,
    async reply(text) {
      await click_on_newest("Reply in thread");
      await page.getByRole("button", { name: /follow$/i }).waitFor();
      await say(text);
    },
    close_thread: () => page.getByRole("button", { name: "Close thread" }).click(),
    edit: (text) => click_on_newest("Edit").then(() => say(text)),
    react: () => click_on_newest("React with thumbs up"),
    async delete() {
      await click_on_newest("More actions");
      await page.getByRole("menuitem", { name: "Delete" }).click();
      await page.getByRole("button", { name: "Delete permanently" }).click();
    },
    async search(query) {
      await page.keyboard.press("Control+Shift+f");
      await page.getByRole("textbox", { name: "Words to find" }).fill(query);
      await page.keyboard.press("Enter");
      await page.getByRole("group", { name: "Results" }).getByRole("listitem").first().waitFor();
      await page.keyboard.press("Escape");
    },
    async show_mentions() {
      await page.getByRole("button", { name: /^Mentions and replies/ }).click();
      const panel = page.getByRole("complementary", { name: "Mentions and replies" });
      await panel.getByRole("button", { name: "Close" }).click();
    },
    lose_connection: proxy.cut,
    close: proxy.close,
  };
}

/** Makes a first visit, from which the client knows the account's rooms, and the node its time zone. */
export async function real_terminal({ servers, node, account, rooms, record }) {
  let has_sent_zone = false;
  const on_line = (line) => {
    const request = JSON.parse(line);
    has_sent_zone ||= request.type === "notify" && "zone" in request;
    record(request);
  };
  const proxy = await cuttable_proxy(node.address, (input) =>
    createInterface({ input })
      .on("line", on_line)
      .on("error", () => {}),
  );
  const state = join(servers.space.env().XDG_STATE_HOME, "chat");
  for (const folder of ["tokens", "chats"]) mkdirSync(join(state, folder), { recursive: true });
  writeFileSync(join(state, "tokens", account.name), account.token, { mode: 0o600 });
  // Without TLS, a token goes only to an address at which it has worked before.
  const known = { signed_in_at: [proxy.address], tokens: [{ file: account.name, user: account.uid }] };
  writeFileSync(join(state, "chats/known.json"), JSON.stringify([known]));
  const tmux = terminals(servers.space);
  // If the first visit fails, the open proxy would keep the test from ending.
  servers.endings.push(proxy.close, () => tmux.close());
  const start = async (...more) => {
    const options = ["--node", proxy.address, "--name", account.name, ...more];
    const opened = tmux.open([join(servers.programs, "chat-tui"), ...options]);
    await opened.shows(" here");
    return opened;
  };
  let window = await start(...rooms.flatMap((room) => ["--room", room]));
  await until("the client has sent its time zone", () => has_sent_zone);
  await window.settled();
  window.press("C-q");
  await window.shows("[ended 0]");
  const press_on_newest = async (...keys) => {
    for (const key of ["M-m", ...keys]) {
      window.press(key);
      await window.settled();
    }
  };
  const close_panel = async (text) => {
    await window.shows(text);
    window.press("Escape");
  };
  return {
    start: () => start().then((opened) => (window = opened)),
    open_room: (room) => window.say(`/join ${room}`),
    write: (text) => window.say(text),
    reply: (text) => press_on_newest("r").then(() => window.say(text)),
    close_thread: () => window.press("Escape"),
    edit: (text) => press_on_newest("e", "C-u").then(() => window.say(text)),
    react: () => press_on_newest("+", "Enter", "Escape"),
    delete: () => press_on_newest("d", "C-y", "Escape"),
    search: (query) => (window.say(`/search ${query}`), close_panel(query)),
    show_mentions: () => (window.press("M-i"), close_panel("entions")),
    lose_connection: proxy.cut,
    close: () => {},
  };
}
