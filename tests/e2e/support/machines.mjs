// A chat of several machines, each with a node and a bridge that has its own name. The shared name leads to the first.

import { join_as, room_is_open } from "./browser.mjs";
import { account } from "./page-checks.mjs";
import { lasting_address, run_chat, start, until, workspace } from "./programs.mjs";

const port_of = (address) => address.split(":")[1];

/** Starts a machine for each name, and waits until the web app lists them all. */
export async function machines(on_end, names, node_args = []) {
  const space = workspace();
  const running = [];
  on_end(async () => {
    await Promise.all(running.map((one) => one.kill()));
    space.close();
  });
  const run = async (name, args) => {
    running.push(await start(name, [...args, "--secret-file", space.secret], space));
    return running.at(-1);
  };
  const front = await lasting_address();
  const all = [];
  const chat = {
    url: `http://chat.localhost:${port_of(front)}/`,
    all,
    command: (...words) =>
      run_chat([...words, "--data", `${space.folder}/${names[0]}`], space.env()),
    async add(name) {
      const address = all.length === 0 ? front : await lasting_address();
      const joins = all.slice(0, 1).flatMap(({ node }) => ["--join", node.ready.nodes[0].peer]);
      const args = ["--name", name, "--peer", "127.0.0.1:0", "--rate", "0", "--open", "--data", `${space.folder}/${name}`];
      const machine = {
        address,
        origin: `http://${name}.localhost:${port_of(address)}`,
        /** Each start takes a new port. */
        async start_node(more = []) {
          machine.node = await run("chat-node", [...args, "--listen", "127.0.0.1:0", ...joins, ...node_args, ...more]);
        },
        async start_bridge(options = ["--public-url", chat.url, "--own-name", machine.origin]) {
          const { listen } = machine.node.ready.nodes[0];
          machine.bridge = await run("chat-web", ["--listen", address, "--node", listen, ...options]);
        },
        /** Nothing is refused, and nothing is answered. */
        go_silent: () => [machine.bridge, machine.node].forEach((one) => one.pause()),
      };
      await machine.start_node();
      await machine.start_bridge();
      all.push(machine);
      for (const { address } of all)
        await until(`the page names ${name}`, async () => {
          const page = await (await fetch(`http://${address}/`)).text();
          return all.every(({ origin }) => page.includes(origin));
        });
      return machine;
    },
  };
  for (const name of names) await chat.add(name);
  return chat;
}

/** Returns the page of olga, who owns the chat. */
export async function owner_in(browser, chat) {
  const page = await join_as(browser, chat.url, "olga");
  await account(page, "Set a password");
  await page.getByLabel("New password").fill("tea at four");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText("is yours").waitFor();
  await page.keyboard.press("Escape");
  chat.command("user", "role", "olga", "owner");
  await page.reload();
  await room_is_open(page);
  return page;
}
